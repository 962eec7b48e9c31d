apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    metadata:
      annotations:
        standin.tazuna.dev/fail: "1"
        standin.tazuna.dev/log: "panic: no table carts"
