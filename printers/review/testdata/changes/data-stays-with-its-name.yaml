apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: {{pick "data" "data2"}}, namespace: shop}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
