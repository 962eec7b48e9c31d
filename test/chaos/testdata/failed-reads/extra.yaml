# The first two objects are deleted. The last Secret stays with the PVC, which pull secrets don't. The objects in others.yaml need the rest.
{apiVersion: v1, kind: ConfigMap, metadata: {name: unused}}
---
{apiVersion: v1, kind: Secret, metadata: {name: unused}, type: kubernetes.io/dockercfg, stringData: {.dockercfg: "{}"}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: of-pod}}
---
{apiVersion: v1, kind: Secret, metadata: {name: of-ingress}, type: kubernetes.io/dockercfg, stringData: {.dockercfg: "{}"}}
---
{apiVersion: reads.example/v1, kind: Vault, metadata: {name: owner}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: of-cronjob}
spec: {accessModes: [ReadWriteOnce], storageClassName: standin, resources: {requests: {storage: 1Gi}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: of-volume}, stringData: {password: a}}
