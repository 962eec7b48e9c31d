spec:
  template:
    metadata:
      labels: {crashes: "true"}
      annotations:
        standin.tazuna.dev/fail: "1"
        standin.tazuna.dev/log: "connect to db:5432: connection refused"
