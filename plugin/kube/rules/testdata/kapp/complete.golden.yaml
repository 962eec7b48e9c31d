apiVersion: kapp.k14s.io/v1alpha1
kind: Config
minimumRequiredVersion: "0.23.0"
rebaseRules:
- path: [spec, ports, {allIndexes: true}, nodePort]
  type: copy
  sources: [existing, new]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: Service}
- paths:
  - [spec, template, spec, containers, {index: 0}, image]
  - [metadata, annotations, {regex: "^example\\.org/"}]
  type: remove
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: apps, kind: Deployment}
  - apiGroupKindMatcher: {apiGroup: "", kind: Pod}
diffAgainstLastAppliedFieldExclusionRules:
- path: [status]
  resourceMatchers:
  - allMatcher: {}
diffAgainstExistingFieldExclusionRules:
- path: [data, noise]
  resourceMatchers:
  - kindNamespaceNameMatcher: {kind: ConfigMap, namespace: default, name: a}
  - kindNamespaceNameMatcher: {kind: ClusterThing, name: b}
diffMaskRules:
- path: [spec, users, {allIndexes: true}]
  resourceMatchers:
  - customResourceMatcher: {}
ownershipLabelRules:
- path: [metadata, labels]
  resourceMatchers:
  - allMatcher: {}
labelScopingRules:
- path: [spec, selector]
  resourceMatchers:
  - anyMatcher:
      matchers:
      - hasNamespaceMatcher: {}
      - hasNamespaceMatcher: {names: [a, b]}
  isDefault: true
templateRules:
- resourceMatchers:
  - hasAnnotationMatcher: {keys: [example.org/a, example.org/b]}
  affectedResources:
    objectReferences:
    - path: [spec, secretName]
      resourceMatchers:
      - allMatcher: {}
      nameKey: secretName
waitRules:
- supportsObservedGeneration: true
  conditionMatchers:
  - type: Failed
    status: "True"
    failure: true
    timeout: "5m0s"
  - type: Progressing
    status: "True"
    unblockChanges: true
  - type: Ready
    status: "True"
    success: true
    supportsObservedGeneration: true
  resourceMatchers:
  - andMatcher:
      matchers:
      - customResourceMatcher: {}
      - notMatcher:
          matcher:
            emptyFieldMatcher: {path: [status, conditions]}
changeGroupBindings:
- name: "example.org/databases-{namespace}"
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: example.org, kind: Database}
changeRuleBindings:
- rules:
  - "upsert after upserting example.org/databases-{namespace}"
  - "delete before deleting example.org/databases-{namespace}"
  ignoreIfCyclical: true
  resourceMatchers:
  - allMatcher: {}
additionalLabels:
  cost-center: mar201
  department: marketing
preflightRules:
- name: PermissionValidation
- name: CRDUpgradeSafety
  config:
    depth: 3
    names:
    - a
    - "on"
    nothing: null
    share: 0.5
    strict: true
