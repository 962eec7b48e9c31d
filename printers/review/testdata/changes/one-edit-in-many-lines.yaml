{{range $board := 6}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: board-{{$board}}, namespace: shop}
data:
  board-{{$board}}.json: |
    {"panels": [
    {{- range $panel := 10}}
      {
        "title": "panel {{$board}}.{{$panel}}",
        "builtWith": "{{pick "7.1.0" "8.0.0"}}",
        "unit": "short",
        "rate": "orders_{{$panel}}[{{pick "5m" "1m"}}]",
        "width": 12,
        "query": "{{if and (eq $board 4) (eq $panel 7)}}{{pick "orders_paid" "orders_refunded"}}{{else}}orders{{end}}"
      },
    {{- end}}
      {}]}
{{end}}
