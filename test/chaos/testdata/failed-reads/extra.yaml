# The objects in others.yaml need all of these, except the first two.
{apiVersion: v1, kind: ConfigMap, metadata: {name: unused}}
---
{apiVersion: v1, kind: Secret, metadata: {name: unused}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: of-pod}}
---
{apiVersion: v1, kind: Secret, metadata: {name: of-ingress}}
---
{apiVersion: reads.example/v1, kind: Vault, metadata: {name: owner}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: of-cronjob}
spec: {accessModes: [ReadWriteOnce], storageClassName: standin, resources: {requests: {storage: 1Gi}}}
