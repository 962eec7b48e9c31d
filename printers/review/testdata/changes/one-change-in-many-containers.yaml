{{range list "web" "worker" "mailer" "report" "purge" "digest" "import"}}
{{template "deployment" list . (printf `{containers: [{name: %[1]s, image: "r.example/shop/%[1]s:%d", env: [{name: REGION, value: %s}%s]}]}` . (pick 1 2) (pick "north" "southwest") (pick "" `, {name: HOUR, value: "7"}`))}}
{{end}}
{{template "deployment" list "export" (printf `{containers: [{name: proxy, image: "proxy:1"}, {name: app, image: "r.example/shop/export:%d", env: [{name: REGION, value: %s}]}]}` (pick 1 2) (pick "north" "southwest"))}}
{{template "deployment" list "legacy" (printf `{containers: [{name: legacy, image: "r.example/shop/legacy:%d"}]}` (pick 1 3))}}
