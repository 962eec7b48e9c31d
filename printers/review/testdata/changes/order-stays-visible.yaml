{{$canary := "{match: [{uri: {prefix: /beta}}], route: [{destination: {host: canary}}]}"}}
{{$stable := "{route: [{destination: {host: stable}}]}"}}
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: web, namespace: shop}
spec:
  http: [{{pick $canary $stable}}, {{pick $stable $canary}}]
  tcp: [{{pick "" "{route: [{destination: {host: first}}]},"}} {route: [{destination: {host: db}}]}]
{{template "deployment" list "web" (printf `{initContainers: [%s], containers: [{name: web, args: [%s]}]}` (pick "{name: migrate}, {name: seed}" "{name: seed}, {name: migrate}") (pick "serve, --a=1, --b=2" "--b=2, serve, --a=1"))}}
---
apiVersion: v1
kind: Pod
metadata: {name: long, namespace: shop}
spec:
  containers:
  - name: app
    env: [{{pick "" "{name: LAST}, "}}{{range 20}}{name: VARIABLE_{{.}}}, {{end}}{{pick "{name: LAST}" ""}}]
