{{$tag := pick "v3.1.0" "v3.2.0"}}
{{template "deployment" list "gateway" (printf `{containers: [{name: gateway, image: "r.example/platform/gateway:%s@sha256:%s"}]}` $tag (hash $tag))}}
{{template "deployment" list "rebuilt" (printf `{containers: [{name: app, image: "r.example/platform/rebuilt:v1@sha256:%064d"}]}` (pick 1 2))}}
