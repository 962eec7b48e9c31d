apiVersion: v1
kind: Namespace
metadata: {name: harbour}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: worker, namespace: harbour}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: boats.demo.example}
spec:
  group: demo.example
  scope: Namespaced
  names: {plural: boats, singular: boat, kind: Boat, listKind: BoatList}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: demo.example/v1
kind: Boat
metadata: {name: b, namespace: harbour, finalizers: [demo.example/dock]}
spec: {sails: 1}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: c, namespace: harbour}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: d, namespace: harbour}
spec: {template: {spec: {serviceAccountName: worker}}}
