apiVersion: v1
type: Application
name: debugged
