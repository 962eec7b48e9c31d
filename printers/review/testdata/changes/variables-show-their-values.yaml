{{$secret := "valueFrom: {secretKeyRef: {name: app, key: host}}"}}
{{template "deployment" list "web" (printf `{containers: [{name: web, env: [{name: HOST, %s}, %s]}]}` (pick $secret "value: shop.example") (pick `{name: OLD, value: "true"}` `{name: NEW, value: "true"}, {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}`))}}
