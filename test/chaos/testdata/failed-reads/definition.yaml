apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: vaults.reads.example}
spec:
  group: reads.example
  scope: Namespaced
  names: {kind: Vault, plural: vaults}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
