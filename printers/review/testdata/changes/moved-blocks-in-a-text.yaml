{{define "job"}}
    - job_name: {{.}}
      {{- range $i := 12}}
      label_{{$i}}: {{$}}-{{$i}}
      {{- end}}
{{- end}}
{{range list "plain" "commented"}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{.}}, namespace: shop}
data:
  scrape.yaml: |
    interval: {{pick "1m" "30s"}}{{if eq . "commented"}} # {{pick "rare" "often"}}{{end}}
    jobs:
    {{- template "job" pick "pods" "nodes"}}
    {{- template "job" pick "nodes" "pods"}}
{{end}}
