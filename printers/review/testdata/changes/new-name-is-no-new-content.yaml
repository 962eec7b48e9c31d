{{define "role"}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{index . 0}}}
rules: [{apiGroups: [""], resources: [{{index . 1}}], verbs: [get]}]
{{end}}
{{template "role" list (pick "old-reader" "reader") "secrets"}}
{{template "role" list (pick "old-watcher" "watcher") (pick "pods" "nodes")}}
---
{apiVersion: v1, kind: Secret, metadata: {name: {{pick "old-login" "login"}}, namespace: shop}, stringData: {password: {{pick "horse" "staple"}}}}
