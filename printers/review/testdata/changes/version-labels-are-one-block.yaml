{{$labels := pick "{app.kubernetes.io/version: 1.14.0, helm.sh/chart: gateway-4.14.0}" "{app.kubernetes.io/version: 1.15.0, helm.sh/chart: gateway-4.15.0}"}}
{{$checksum := printf "{checksum/config: %s}" (hash (pick "a" "b"))}}
{{range 14}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gateway-{{.}}, namespace: shop, labels: {{$labels}}}
spec: {template: {metadata: {labels: {{$labels}}, annotations: {{$checksum}}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: gateway-{{.}}, namespace: shop, labels: {{$labels}}}}
{{end}}
{{range 3}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reloaded-{{.}}, namespace: shop, labels: {{$labels}}}
spec: {template: {metadata: {annotations: {{$checksum}}}}}
{{end}}
