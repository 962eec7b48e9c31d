{{range 3}}
---
{apiVersion: v1, kind: Secret, metadata: {name: login-{{.}}, namespace: shop}, stringData: {password: {{pick "horse" "staple"}}-{{.}}}}
{{end}}
