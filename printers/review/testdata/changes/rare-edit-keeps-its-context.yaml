apiVersion: v1
kind: ConfigMap
metadata: {name: features, namespace: shop}
data:
  features.yaml: |
    {{- range list "search" "payments" "reviews" "audit"}}
    {{.}}:
      enabled: {{pick true false}}
      owner: team
      since: 2020
    {{- end}}
