# The objects in others.yaml need all of these, except the first two.
# The Secrets are pull secrets, since any others would stay with the PVC.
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
