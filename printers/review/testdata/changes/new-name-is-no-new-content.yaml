{{define "role"}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{index . 0}}, labels: {app: {{index . 0}}, {{pick "applyset.kubernetes.io/part-of: x" ""}}}}
rules: [{apiGroups: [""], resources: [{{index . 1}}], verbs: [get]}]
{{end}}
{{template "role" list (pick "old-reader" "reader") "secrets"}}
{{template "role" list (pick "old-watcher" "watcher") (pick "pods" "nodes")}}
---
{apiVersion: v1, kind: Secret, metadata: {name: {{pick "old-login" "login"}}, namespace: shop}, stringData: {password: {{pick "horse" "staple"}}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{pick "old-auditor" "auditor"}}
  labels: {team: a, {{pick "" `rbac.authorization.k8s.io/aggregate-to-view: "true"`}}}
rules: [{apiGroups: [""], resources: [events], verbs: [get]}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{pick "old-admin" "admin"}}
  namespace: shop
  annotations: {auth: {{pick "basic" "none"}}}
spec: {rules: [{host: admin.example}]}
