{{range list "a" "b" "c"}}
---
apiVersion: example.com/v1
kind: Route
metadata: {name: {{.}}, namespace: shop}
spec:
  rules: [{{if eq . "c"}}{{pick "" "{deny: all users},"}}{{end}} {allow: known users}, {{if ne . "c"}}{{pick "" "{deny: all users}"}}{{end}}]
{{end}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  template:
    spec:
      resources: {limits: {cpu: {{pick 4 5}}}}
      containers: [{name: app, image: web, resources: {limits: {cpu: {{pick 1 2}}}}}]
---
apiVersion: example.com/v1
kind: Gate
metadata: {name: main, namespace: shop}
spec:
  rules: [{weight: {{pick 1 2}}, ports: [{port: {{pick 80 `"80"`}}}]}]
