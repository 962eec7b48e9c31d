{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "db:1"}]}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], storageClassName: standin, resources: {requests: {storage: 1Gi}}}
---
# Another user puts an object into this second Namespace, so it stays.
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: ID-shared}}
