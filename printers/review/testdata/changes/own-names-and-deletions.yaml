{{range list "web" "worker" "mailer"}}
{{template "deployment" list . (printf `{serviceAccountName: %s}` (pick "default" .))}}
{{end}}
{{template "deployment" list "report" (printf `{serviceAccountName: %s}` (pick "default" "admin"))}}
{{if not .}}{{range 30}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: old-{{.}}, namespace: shop}}
{{end}}{{end}}
