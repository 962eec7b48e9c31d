spec:
  environments:
    "pr-*": {namespace: "ID-{{ .Environment }}"}
  manifests: [{name: ID, type: yaml, path: preview.yaml, yaml: {createNamespace: true}}]
