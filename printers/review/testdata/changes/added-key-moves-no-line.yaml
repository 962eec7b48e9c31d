apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data:
  removed.json: '{{pick `{"x": null}` `{}`}}'
  added.json: |
    {
      "port": 80{{pick "" ",\n      \"debug\": true"}}
    }
  indented.json: |
    {
    {{- range list "a" "b" "c" "d"}}
    {{pick "  " "    "}}"{{.}}": 1,
    {{- end}}
      {{pick "" `"debug": true, `}}"port": 80
    }
