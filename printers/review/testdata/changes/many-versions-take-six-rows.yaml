{{range 40}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: component-{{.}}, namespace: shop}
spec: {template: {metadata: {labels: {version: 1.{{.}}.{{pick 0 1}}}}}}
{{end}}
