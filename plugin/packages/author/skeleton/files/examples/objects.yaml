# Objects for "packages hooks run": the hooks see them in the namespace.
apiVersion: v1
kind: Service
metadata:
  name: orders
  labels: {PACKAGE_NAME/peer: "true"}
spec:
  ports:
  - {port: 80}
---
apiVersion: v1
kind: Service
metadata:
  name: something-else
spec:
  ports:
  - {port: 80}
