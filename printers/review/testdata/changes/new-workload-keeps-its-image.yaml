apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop-production}
{{if .}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: storefront-holiday-import, namespace: shop-production}
spec:
  schedule: 15 2 * * *
  jobTemplate:
    spec:
      template:
        spec:
          initContainers: [{name: wait, image: "registry.example.com/platform/wait:1@sha256:{{hash "wait"}}"}]
          containers: [{name: import, image: "registry.example.com/somebody-else/importer:nightly"}]
{{range 4}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: importer-{{.}}, namespace: shop-production}}
{{end}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: importer}
rules: [{apiGroups: [""], resources: [secrets], resourceNames: [feed], verbs: ["*"]}, {nonResourceURLs: [/metrics], verbs: [get]}]
{{end}}
