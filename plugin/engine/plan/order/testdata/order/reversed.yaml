apiVersion: demo.example/v1
kind: Order
metadata: {name: first, namespace: fresh}
spec: {count: 1}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, namespace: fresh}
spec:
  replicas: 0
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      serviceAccountName: shop
      containers: [{name: main, image: "registry.example/demo:1"}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: shop, namespace: fresh}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: orders.demo.example}
spec:
  group: demo.example
  scope: Namespaced
  names: {plural: orders, singular: order, kind: Order, listKind: OrderList}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: v1
kind: Namespace
metadata: {name: fresh}
