{{$env := ""}}
{{range list "HOST" "ROLE" "MODE"}}
{{$env = printf "%s{name: %s, %s}, " $env . (pick (printf "valueFrom: {secretKeyRef: {name: app, key: %s}}" .) (printf "value: new-%s" .))}}
{{end}}
{{template "deployment" list "web" (printf `{containers: [{name: web, env: [%s]}]}` $env)}}
