spec:
  project: ID
  environments:
    staging: {namespace: ID-staging}
    prod: {namespace: ID-prod}
    team: {namespace: ID-team, recordNamespace: ID-team}
    "pr-*": {namespace: "ID-{{ .Environment }}"}
  manifests:
  - {name: ID, type: helm, path: chart}
