{{$shelves := printf "{apiGroups: [bakery.example], verbs: [get, list], resources: [%s]}" (pick "shelves, trays, ovens" "shelves, trays")}}
{{$pods := `{apiGroups: [""], verbs: [get], resources: [pods]}`}}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: baker, namespace: shop}
rules:
- {{pick $pods $shelves}}
- {apiGroups: [batch], verbs: [get{{pick "" ", delete"}}], resources: [jobs, cronjobs]}
- {{pick $shelves $pods}}
{{template "deployment" list "web" (printf `{containers: [{name: %s, image: "r.example/web:1", args: [--shelf=1, --shelf=2, --mode=%s], resources: {limits: {memory: 1Gi}}}]}` (pick "main" "server") (pick "careful" "reckless"))}}
