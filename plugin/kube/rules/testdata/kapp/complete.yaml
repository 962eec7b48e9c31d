# Every key and every matcher of the format.
apiVersion: kapp.k14s.io/v1alpha1
kind: Config
metadata:
  name: means-nothing
minimumRequiredVersion: 0.23.0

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
  - apiGroupKindMatcher: {kind: Pod}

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
  isDefault: true
  resourceMatchers:
  - anyMatcher:
      matchers:
      - hasNamespaceMatcher: {}
      - hasNamespaceMatcher: {names: [a, b]}

templateRules:
- resourceMatchers:
  - hasAnnotationMatcher: {keys: [example.org/a, example.org/b]}
  affectedResources:
    objectReferences:
    - path: [spec, secretName]
      nameKey: secretName
      resourceMatchers:
      - allMatcher: {}

waitRules:
- supportsObservedGeneration: true
  conditionMatchers:
  - type: Failed
    status: "True"
    failure: true
    timeout: 5m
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
- name: example.org/databases-{namespace}
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: example.org, kind: Database}

changeRuleBindings:
- rules:
  - upsert after upserting example.org/databases-{namespace}
  - delete before deleting example.org/databases-{namespace}
  ignoreIfCyclical: true
  resourceMatchers:
  - allMatcher: {}

additionalLabels:
  department: marketing
  cost-center: mar201

preflightRules:
- name: PermissionValidation
- name: CRDUpgradeSafety
  config:
    depth: 3
    share: 0.5
    names: [a, "on"]
    strict: true
    nothing: null
