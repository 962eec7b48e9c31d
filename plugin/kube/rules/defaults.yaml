# The built-in rules, which always apply. Your own rules run after them and can't
# replace them.
#
# There are fewer than in kapp. An apply only touches the fields in the files, so
# fields that the cluster adds need no rule: other managers' labels and annotations,
# defaults, and the token Secrets of a ServiceAccount (kapp keeps those with a ytt
# overlay). The remaining rules cover fields that the files or a previous tool set
# and that the cluster has changed since.
apiVersion: kapp.k14s.io/v1alpha1
kind: Config

rebaseRules:
# Use the value in the files. If they have no value, keep the live one.
- paths:
  - [spec, clusterIP]
  - [spec, clusterIPs]
  - [spec, healthCheckNodePort]
  type: copy
  sources: [new, existing]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: Service}
- paths:
  - [spec, finalizers]
  - [metadata, annotations, openshift.io/sa.scc.mcs]
  - [metadata, annotations, openshift.io/sa.scc.supplemental-groups]
  - [metadata, annotations, openshift.io/sa.scc.uid-range]
  type: copy
  sources: [new, existing]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: Namespace}
- paths:
  - [metadata, annotations, pv.kubernetes.io/bind-completed]
  - [metadata, annotations, pv.kubernetes.io/bound-by-controller]
  - [metadata, annotations, pv.kubernetes.io/migrated-to]
  - [metadata, annotations, volume.beta.kubernetes.io/storage-provisioner]
  - [metadata, annotations, volume.kubernetes.io/storage-provisioner]
  - [spec, storageClassName]
  - [spec, volumeMode]
  - [spec, volumeName]
  type: copy
  sources: [new, existing]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: PersistentVolumeClaim}
- path: [metadata, annotations, deployment.kubernetes.io/revision]
  type: copy
  sources: [new, existing]
  resourceMatchers: &deployments
  - apiGroupKindMatcher: {apiGroup: apps, kind: Deployment}
  - apiGroupKindMatcher: {apiGroup: extensions, kind: Deployment}
- path: [webhooks, {allIndexes: true}, clientConfig, caBundle]
  type: copy
  sources: [new, existing]
  resourceMatchers: &webhookConfigurations
  - apiGroupKindMatcher: {apiGroup: admissionregistration.k8s.io, kind: MutatingWebhookConfiguration}
  - apiGroupKindMatcher: {apiGroup: admissionregistration.k8s.io, kind: ValidatingWebhookConfiguration}
- path: [spec, caBundle]
  type: copy
  sources: [new, existing]
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: apiregistration.k8s.io, kind: APIService}
- path: [spec, conversion, webhook, clientConfig, caBundle]
  type: copy
  sources: [new, existing]
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: apiextensions.k8s.io, kind: CustomResourceDefinition}
- path: [spec, nodeName]
  type: copy
  sources: [new, existing]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: Pod}
# The value from secretgen-controller overrides the placeholder in the files.
- paths:
  - [data, .dockerconfigjson]
  - [metadata, annotations, secretgen.carvel.dev/status]
  type: copy
  sources: [existing, new]
  resourceMatchers:
  - andMatcher:
      matchers:
      - apiVersionKindMatcher: {apiVersion: v1, kind: Secret}
      - hasAnnotationMatcher: {keys: [secretgen.carvel.dev/image-pull-secret]}
      - notMatcher:
          matcher:
            hasAnnotationMatcher: {keys: [kapp.k14s.io/disable-default-secretgen-rebase-rules]}
# The controller of aggregated ClusterRoles writes their rules.
- path: [rules]
  type: copy
  sources: [existing]
  resourceMatchers:
  - andMatcher:
      matchers:
      - apiGroupKindMatcher: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole}
      - notMatcher:
          matcher:
            emptyFieldMatcher: {path: [aggregationRule]}

# These fields are only compared with the last apply, so changes by controllers
# don't count as differences. The fields are still sent.
diffAgainstLastAppliedFieldExclusionRules:
- path: [status]
  resourceMatchers:
  - allMatcher: {}
- path: [metadata, annotations, deployment.kubernetes.io/revision]
  resourceMatchers: *deployments

# Platforms add items to these lists, and replace a placeholder in caBundle. Their
# values stay. kapp has no such rules.
injectionRules:
- path: [webhooks, {allIndexes: true}, namespaceSelector, matchExpressions]
  resourceMatchers: *webhookConfigurations
- path: [imagePullSecrets]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: ServiceAccount}
- path: [secrets]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: ServiceAccount}
- path: [webhooks, {allIndexes: true}, clientConfig, caBundle]
  resourceMatchers: *webhookConfigurations
- path: [spec, caBundle]
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: apiregistration.k8s.io, kind: APIService}
- path: [spec, conversion, webhook, clientConfig, caBundle]
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: apiextensions.k8s.io, kind: CustomResourceDefinition}

# These values are masked in addition to the values that are always masked. See the
# documentation of masking.
diffMaskRules:
- path: [data]
  resourceMatchers: &secrets
  - apiVersionKindMatcher: {apiVersion: v1, kind: Secret}
- path: [stringData]
  resourceMatchers: *secrets

# Fields that refer to versioned ConfigMaps and Secrets.
templateRules:
- resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: ConfigMap}
  affectedResources:
    objectReferences:
    - path: [spec, template, spec, containers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, configMapKeyRef]
      resourceMatchers: &templates
      - apiGroupKindMatcher: {apiGroup: apps, kind: Deployment}
      - apiGroupKindMatcher: {apiGroup: extensions, kind: Deployment}
      - apiGroupKindMatcher: {apiGroup: apps, kind: ReplicaSet}
      - apiGroupKindMatcher: {apiGroup: extensions, kind: ReplicaSet}
      - apiGroupKindMatcher: {apiGroup: apps, kind: StatefulSet}
      - apiGroupKindMatcher: {apiGroup: apps, kind: DaemonSet}
      - apiGroupKindMatcher: {apiGroup: extensions, kind: DaemonSet}
      - apiGroupKindMatcher: {apiGroup: batch, kind: Job}
      - apiGroupKindMatcher: {apiGroup: "", kind: ReplicationController}
    - path: [spec, template, spec, containers, {allIndexes: true}, envFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *templates
    - path: [spec, template, spec, initContainers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, configMapKeyRef]
      resourceMatchers: *templates
    - path: [spec, template, spec, initContainers, {allIndexes: true}, envFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *templates
    - path: [spec, template, spec, volumes, {allIndexes: true}, configMap]
      resourceMatchers: *templates
    - path: [spec, template, spec, volumes, {allIndexes: true}, projected, sources, {allIndexes: true}, configMap]
      resourceMatchers: *templates
    - path: [spec, jobTemplate, spec, template, spec, containers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, configMapKeyRef]
      resourceMatchers: &cronJobs
      - apiGroupKindMatcher: {apiGroup: batch, kind: CronJob}
    - path: [spec, jobTemplate, spec, template, spec, containers, {allIndexes: true}, envFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, initContainers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, configMapKeyRef]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, initContainers, {allIndexes: true}, envFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, volumes, {allIndexes: true}, configMap]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, volumes, {allIndexes: true}, projected, sources, {allIndexes: true}, configMap]
      resourceMatchers: *cronJobs
    - path: [spec, containers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, configMapKeyRef]
      resourceMatchers: &pods
      - apiVersionKindMatcher: {apiVersion: v1, kind: Pod}
    - path: [spec, containers, {allIndexes: true}, envFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *pods
    - path: [spec, initContainers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, configMapKeyRef]
      resourceMatchers: *pods
    - path: [spec, initContainers, {allIndexes: true}, envFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *pods
    - path: [spec, volumes, {allIndexes: true}, configMap]
      resourceMatchers: *pods
    - path: [spec, volumes, {allIndexes: true}, projected, sources, {allIndexes: true}, configMap]
      resourceMatchers: *pods
    - path: [spec, fetch, {allIndexes: true}, inline, pathsFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: &kappControllerApps
      - apiGroupKindMatcher: {apiGroup: kappctrl.k14s.io, kind: App}
    - path: [spec, template, {allIndexes: true}, ytt, inline, pathsFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, ytt, valuesFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, helmTemplate, valuesFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, cue, valuesFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, fetch, inline, pathsFrom, {allIndexes: true}, configMapRef]
      resourceMatchers: &packageRepositories
      - apiGroupKindMatcher: {apiGroup: packaging.carvel.dev, kind: PackageRepository}

- resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: Secret}
  affectedResources:
    objectReferences:
    - path: [spec, template, spec, containers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, secretKeyRef]
      resourceMatchers: *templates
    - path: [spec, template, spec, containers, {allIndexes: true}, envFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *templates
    - path: [spec, template, spec, initContainers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, secretKeyRef]
      resourceMatchers: *templates
    - path: [spec, template, spec, initContainers, {allIndexes: true}, envFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *templates
    - path: [spec, template, spec, imagePullSecrets, {allIndexes: true}]
      resourceMatchers: *templates
    - path: [spec, template, spec, volumes, {allIndexes: true}, secret]
      resourceMatchers: *templates
      nameKey: secretName
    - path: [spec, template, spec, volumes, {allIndexes: true}, projected, sources, {allIndexes: true}, secret]
      resourceMatchers: *templates
    - path: [spec, jobTemplate, spec, template, spec, containers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, secretKeyRef]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, containers, {allIndexes: true}, envFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, initContainers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, secretKeyRef]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, initContainers, {allIndexes: true}, envFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, imagePullSecrets, {allIndexes: true}]
      resourceMatchers: *cronJobs
    - path: [spec, jobTemplate, spec, template, spec, volumes, {allIndexes: true}, secret]
      resourceMatchers: *cronJobs
      nameKey: secretName
    - path: [spec, jobTemplate, spec, template, spec, volumes, {allIndexes: true}, projected, sources, {allIndexes: true}, secret]
      resourceMatchers: *cronJobs
    - path: [spec, containers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, secretKeyRef]
      resourceMatchers: *pods
    - path: [spec, containers, {allIndexes: true}, envFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *pods
    - path: [spec, initContainers, {allIndexes: true}, env, {allIndexes: true}, valueFrom, secretKeyRef]
      resourceMatchers: *pods
    - path: [spec, initContainers, {allIndexes: true}, envFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *pods
    - path: [spec, imagePullSecrets, {allIndexes: true}]
      resourceMatchers: *pods
    - path: [spec, volumes, {allIndexes: true}, secret]
      resourceMatchers: *pods
      nameKey: secretName
    - path: [spec, volumes, {allIndexes: true}, projected, sources, {allIndexes: true}, secret]
      resourceMatchers: *pods
    - path: [imagePullSecrets, {allIndexes: true}]
      resourceMatchers: &serviceAccounts
      - apiVersionKindMatcher: {apiVersion: v1, kind: ServiceAccount}
    - path: [secrets, {allIndexes: true}]
      resourceMatchers: *serviceAccounts
    - path: [spec, fetch, {allIndexes: true}, inline, pathsFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, fetch, {allIndexes: true}, imgpkgBundle, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, fetch, {allIndexes: true}, http, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, fetch, {allIndexes: true}, git, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, fetch, {allIndexes: true}, helmChart, repository, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, ytt, inline, pathsFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, ytt, valuesFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, helmTemplate, valuesFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, cue, valuesFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, sops, gpg, privateKeysSecretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, template, {allIndexes: true}, sops, age, privateKeysSecretRef]
      resourceMatchers: *kappControllerApps
    - path: [spec, cluster, kubeconfigSecretRef]
      resourceMatchers: &kappControllerClusters
      - apiGroupKindMatcher: {apiGroup: kappctrl.k14s.io, kind: App}
      - apiGroupKindMatcher: {apiGroup: packaging.carvel.dev, kind: PackageInstall}
    - path: [spec, values, {allIndexes: true}, secretRef]
      resourceMatchers:
      - apiGroupKindMatcher: {apiGroup: packaging.carvel.dev, kind: PackageInstall}
    - path: [spec, fetch, inline, pathsFrom, {allIndexes: true}, secretRef]
      resourceMatchers: *packageRepositories

# Groups that the rules below and your own rules can refer to.
changeGroupBindings:
- name: change-groups.kapp.k14s.io/crds
  resourceMatchers: &crds
  - apiGroupKindMatcher: {apiGroup: apiextensions.k8s.io, kind: CustomResourceDefinition}
- name: change-groups.kapp.k14s.io/crds-{crd-group}-{crd-kind}
  resourceMatchers: *crds
- name: change-groups.kapp.k14s.io/namespaces
  resourceMatchers: &namespaces
  - apiVersionKindMatcher: {apiVersion: v1, kind: Namespace}
- name: change-groups.kapp.k14s.io/namespaces-{name}
  resourceMatchers: *namespaces
- name: change-groups.kapp.k14s.io/storage-class
  resourceMatchers: &storageClasses
  - apiGroupKindMatcher: {apiGroup: storage.k8s.io, kind: StorageClass}
- name: change-groups.kapp.k14s.io/storage
  resourceMatchers: &storage
  - apiVersionKindMatcher: {apiVersion: v1, kind: PersistentVolume}
  - apiVersionKindMatcher: {apiVersion: v1, kind: PersistentVolumeClaim}
- name: change-groups.kapp.k14s.io/rbac-roles
  resourceMatchers: &roles
  - apiGroupKindMatcher: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole}
  - apiGroupKindMatcher: {apiGroup: rbac.authorization.k8s.io, kind: Role}
- name: change-groups.kapp.k14s.io/rbac-role-bindings
  resourceMatchers: &roleBindings
  - apiGroupKindMatcher: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRoleBinding}
  - apiGroupKindMatcher: {apiGroup: rbac.authorization.k8s.io, kind: RoleBinding}
- name: change-groups.kapp.k14s.io/rbac
  resourceMatchers: &rbac
  - anyMatcher: {matchers: *roles}
  - anyMatcher: {matchers: *roleBindings}
# Objects that Pods may need when they start. Services are left out, because their
# selectors may need objects that come later.
- name: change-groups.kapp.k14s.io/pod-related
  resourceMatchers: &podRelated
  - apiGroupKindMatcher: {apiGroup: networking.k8s.io, kind: NetworkPolicy}
  - apiVersionKindMatcher: {apiVersion: v1, kind: ResourceQuota}
  - apiVersionKindMatcher: {apiVersion: v1, kind: LimitRange}
  - apiGroupKindMatcher: {apiGroup: policy, kind: PodDisruptionBudget}
  - apiGroupKindMatcher: {apiGroup: scheduling.k8s.io, kind: PriorityClass}
  - apiGroupKindMatcher: {apiGroup: node.k8s.io, kind: RuntimeClass}
  - apiVersionKindMatcher: {apiVersion: v1, kind: ServiceAccount}
  - apiVersionKindMatcher: {apiVersion: v1, kind: Secret}
  - apiVersionKindMatcher: {apiVersion: v1, kind: ConfigMap}
- name: change-groups.kapp.k14s.io/serviceaccount
  resourceMatchers: *serviceAccounts
- name: change-groups.kapp.k14s.io/kapp-controller-app
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: kappctrl.k14s.io, kind: App}
- name: change-groups.kapp.k14s.io/kapp-controller-packageinstall
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: packaging.carvel.dev, kind: PackageInstall}

# The annotation kapp.k14s.io/disable-default-change-group-and-rules excludes an
# object from all of these rules.
changeRuleBindings:
- rules:
  - upsert after upserting change-groups.kapp.k14s.io/crds-{api-group}-{kind}
  resourceMatchers:
  - andMatcher:
      matchers:
      - &unlessDisabled
        notMatcher:
          matcher:
            hasAnnotationMatcher: {keys: [kapp.k14s.io/disable-default-change-group-and-rules]}
      - &customResources
        customResourceMatcher: {}
# Custom resources are deleted before their definition and their controller.
- rules:
  - delete before deleting change-groups.kapp.k14s.io/crds
  ignoreIfCyclical: true
  resourceMatchers:
  - andMatcher: {matchers: [*unlessDisabled, *customResources]}
- rules:
  - delete after deleting change-groups.kapp.k14s.io/crds
  ignoreIfCyclical: true
  resourceMatchers:
  - andMatcher:
      matchers:
      - *unlessDisabled
      - notMatcher: {matcher: *customResources}
      - notMatcher: {matcher: {anyMatcher: {matchers: *crds}}}
- rules:
  - upsert after upserting change-groups.kapp.k14s.io/namespaces-{namespace}
  resourceMatchers:
  - andMatcher:
      matchers:
      - *unlessDisabled
      - &namespaced
        hasNamespaceMatcher: {}
- rules:
  - delete before deleting change-groups.kapp.k14s.io/namespaces-{namespace}
  ignoreIfCyclical: true
  resourceMatchers:
  - andMatcher:
      matchers:
      - *unlessDisabled
      - anyMatcher: {matchers: *serviceAccounts}
- rules:
  - upsert after upserting change-groups.kapp.k14s.io/rbac-roles
  ignoreIfCyclical: true
  resourceMatchers:
  - andMatcher:
      matchers:
      - *unlessDisabled
      - anyMatcher: {matchers: *roleBindings}
- rules:
  - upsert before upserting change-groups.kapp.k14s.io/kapp-controller-app
  - upsert before upserting change-groups.kapp.k14s.io/kapp-controller-packageinstall
  - delete after deleting change-groups.kapp.k14s.io/kapp-controller-app
  - delete after deleting change-groups.kapp.k14s.io/kapp-controller-packageinstall
  ignoreIfCyclical: true
  resourceMatchers:
  - andMatcher:
      matchers:
      - *unlessDisabled
      - anyMatcher:
          matchers:
          - anyMatcher: {matchers: *serviceAccounts}
          - anyMatcher: {matchers: *rbac}
- rules:
  - upsert after upserting change-groups.kapp.k14s.io/storage-class
  ignoreIfCyclical: true
  resourceMatchers:
  - andMatcher:
      matchers:
      - *unlessDisabled
      - anyMatcher: {matchers: *storage}
- rules:
  - upsert after upserting change-groups.kapp.k14s.io/pod-related
  - upsert after upserting change-groups.kapp.k14s.io/rbac
  - upsert after upserting change-groups.kapp.k14s.io/storage-class
  - upsert after upserting change-groups.kapp.k14s.io/storage
  ignoreIfCyclical: true
  resourceMatchers:
  - andMatcher:
      matchers:
      - *unlessDisabled
      - *namespaced
      - notMatcher: {matcher: {anyMatcher: {matchers: *storageClasses}}}
      - notMatcher: {matcher: {anyMatcher: {matchers: *storage}}}
      - notMatcher: {matcher: {anyMatcher: {matchers: *rbac}}}
      - notMatcher: {matcher: {anyMatcher: {matchers: *podRelated}}}
