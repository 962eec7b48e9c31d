spec:
  project: ID
  environments:
    staging: {namespace: ID-staging}
    prod: {namespace: ID-prod}
  manifests:
  - {name: ID, type: helm, path: chart}
