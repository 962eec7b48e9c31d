{{$name := pick "settings-dd2cd7b4g7" "settings-92gb4hb7b2"}}
{apiVersion: v1, kind: ConfigMap, metadata: {name: {{$name}}, namespace: shop}, data: {timeout: {{pick "30s" "10s"}}, mode: fast}}
{{range list "web" "worker"}}
{{template "deployment" list . (printf `{containers: [{name: app, envFrom: [{configMapRef: {name: %s}}]}]}` $name)}}
{{end}}
