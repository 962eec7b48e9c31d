apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ovens.bakery.example}
spec:
  versions:
  - {name: v1alpha1, served: {{pick true false}}, storage: false}
  - {{pick "{name: v1beta1, served: true, storage: false}" "{name: v2, served: false, storage: true, deprecated: false}"}}
  - name: v1
    storage: {{pick true false}}
    additionalPrinterColumns: [{name: Age, jsonPath: .a}{{pick "" ", {name: Heat, jsonPath: .b}"}}]
    schema:
      openAPIV3Schema:
        properties:
          spec:
            description: {{pick "An oven" "A stove"}}
            required: [size{{pick "" ", owner"}}]
            {{pick "" "x-vendor-hint: fast"}}
            properties:
              {{- range 120}}
              shelf{{.}}: {type: array{{pick "" ", x-kubernetes-list-type: atomic"}}}
              {{- end}}
              trays: {type: array, items: {properties: {depth: {type: integer, default: {{pick 1 2}}}}}{{pick "" ", x-kubernetes-list-type: set"}}}
              description: {type: {{pick "string" "object"}}}
              size: {description: {{pick "Litres" "Deprecated"}}}
              door: {type: object{{pick ", properties: {lock: {type: string}}" ""}}}
              {{pick "timer: {type: string}" "data: {type: string}"}}
              {{pick "" "owner: {type: string}"}}
              {{pick "" "heat: {type: integer, default: 180}"}}
{{template "deployment" list "operator" (printf `{containers: [{name: operator, image: "r.example/operator:%s"}]}` (pick "1.4.0" "1.5.0"))}}
