apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
    pod-security.kubernetes.io/enforce: restricted
  name: tazuna-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: tazuna-system
---
# What the controller needs of the whole cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
rules:
# The definitions of the kinds have to be served before they are watched. The names are theirs.
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - applicationpackages.deckhouse.io
  - applicationpackageversions.deckhouse.io
  - applications.deckhouse.io
  - modules.deckhouse.io
  - packagerepositories.deckhouse.io
  - packagerepositoryoperations.deckhouse.io
  resources:
  - customresourcedefinitions
  verbs:
  - get
# Repositories are scanned, and hold a finalizer while there are versions of them.
- apiGroups:
  - deckhouse.io
  resources:
  - packagerepositories
  verbs:
  - get
  - list
  - watch
  - update
  - patch
# A scan is an object, and what it finds are objects: made, kept up and removed by the controller.
- apiGroups:
  - deckhouse.io
  resources:
  - packagerepositoryoperations
  - applicationpackages
  - applicationpackageversions
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Their states are published.
- apiGroups:
  - deckhouse.io
  resources:
  - packagerepositories/status
  - packagerepositoryoperations/status
  - applicationpackages/status
  - applicationpackageversions/status
  verbs:
  - get
  - update
  - patch
# Owned objects keep their owner from going first, where the cluster checks who may ask for that.
- apiGroups:
  - deckhouse.io
  resources:
  - packagerepositories/finalizers
  - packagerepositoryoperations/finalizers
  - applicationpackages/finalizers
  - applicationpackageversions/finalizers
  verbs:
  - update
# Requirements on modules are held against these.
- apiGroups:
  - deckhouse.io
  resources:
  - modules
  verbs:
  - get
  - list
  - watch
# Where Deckhouse itself runs, the controller refuses to start.
- apiGroups:
  - apps
  resourceNames:
  - deckhouse
  resources:
  - deployments
  verbs:
  - get
# The uid of kube-system names the cluster, and by it the socket that questions are answered on.
- apiGroups:
  - ""
  resourceNames:
  - kube-system
  - tazuna-system
  resources:
  - namespaces
  verbs:
  - get
# The webhook's certificate is recreated with each start, and its authority written where the API server finds it. Only of this configuration, and not to make others.
- apiGroups:
  - admissionregistration.k8s.io
  resourceNames:
  - tazuna-applications
  resources:
  - validatingwebhookconfigurations
  verbs:
  - get
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: tazuna-packages
subjects:
- kind: ServiceAccount
  name: tazuna-packages
  namespace: tazuna-system
---
# What it needs in its own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: tazuna-system
rules:
# Of several controllers one leads, by this Lease.
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - packages-controller
  resources:
  - leases
  verbs:
  - get
  - update
  - patch
# A Lease that isn't there is made; that can't be limited to a name.
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
# Records of releases are signed with a key that no user in the namespaces of applications can read. This Secret has it, and says which releases are signed.
- apiGroups:
  - ""
  resourceNames:
  - packages-releases
  resources:
  - secrets
  verbs:
  - get
  - patch
# That Secret is made if it isn't there; that can't be limited to a name.
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
# The Pod that leads is labelled, so that the Service leads to it.
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - patch
# An Event names the leader.
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
# What templates see of the platform.
- apiGroups:
  - ""
  resourceNames:
  - platform
  resources:
  - configmaps
  verbs:
  - get
  - list
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: tazuna-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: tazuna-packages
subjects:
- kind: ServiceAccount
  name: tazuna-packages
  namespace: tazuna-system
---
# What it looks at elsewhere.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: default
rules:
# That a cluster is up is seen by this Service.
- apiGroups:
  - ""
  resourceNames:
  - kubernetes
  resources:
  - services
  verbs:
  - get
  - list
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: tazuna-packages
subjects:
- kind: ServiceAccount
  name: tazuna-packages
  namespace: tazuna-system
---
# What the controller may do in the namespaces of applications: the cluster puts
# together what ClusterRoles with this label allow. Where packages have objects of other
# kinds, add a ClusterRole with it.
aggregationRule:
  clusterRoleSelectors:
  - matchLabels:
      packages.tazuna.pepabo.com/aggregate-to-controller: "true"
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  annotations:
    kapp.k14s.io/change-rule: delete before deleting packages.tazuna.pepabo.com/rights
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages-applications
---
# What the controller itself does in the namespaces of applications.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  annotations:
    kapp.k14s.io/change-group: packages.tazuna.pepabo.com/rights
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
    packages.tazuna.pepabo.com/aggregate-to-controller: "true"
  name: tazuna-packages-applications-minimal
rules:
# Applications are watched and hold a finalizer until all of them is removed.
- apiGroups:
  - deckhouse.io
  resources:
  - applications
  verbs:
  - get
  - list
  - watch
  - update
  - patch
# Their states are published.
- apiGroups:
  - deckhouse.io
  resources:
  - applications/status
  verbs:
  - get
  - update
  - patch
# Owned objects keep their owner from going first, where the cluster checks who may ask for that.
- apiGroups:
  - deckhouse.io
  resources:
  - applications/finalizers
  verbs:
  - update
# Releases are kept as Helm keeps them: in Secrets of the namespace. They can't be told apart from other Secrets by a rule.
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# The health of an application is that of these workloads.
- apiGroups:
  - apps
  resources:
  - deployments
  - statefulsets
  verbs:
  - get
  - list
  - watch
# What keeps a workload from becoming ready is looked for here.
- apiGroups:
  - ""
  - events.k8s.io
  - apps
  resources:
  - pods
  - events
  - replicasets
  - controllerrevisions
  verbs:
  - get
  - list
  - watch
---
# The kinds that packages usually consist of.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  annotations:
    kapp.k14s.io/change-group: packages.tazuna.pepabo.com/rights
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
    packages.tazuna.pepabo.com/aggregate-to-controller: "true"
  name: tazuna-packages-applications-common
rules:
# Settings, storage and addresses.
- apiGroups:
  - ""
  resources:
  - configmaps
  - services
  - persistentvolumeclaims
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Pods that templates have themselves, and those that hooks remove.
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Workloads.
- apiGroups:
  - apps
  resources:
  - deployments
  - statefulsets
  - daemonsets
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Jobs, also those of hooks in the templates.
- apiGroups:
  - batch
  resources:
  - jobs
  - cronjobs
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Traffic from outside, and what may flow inside.
- apiGroups:
  - networking.k8s.io
  resources:
  - ingresses
  - networkpolicies
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Numbers of replicas.
- apiGroups:
  - autoscaling
  resources:
  - horizontalpodautoscalers
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Disruptions.
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# Identities of workloads.
- apiGroups:
  - ""
  resources:
  - serviceaccounts
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
# What these may do, in their namespace. The API server refuses to let the controller grant what it hasn't itself.
- apiGroups:
  - rbac.authorization.k8s.io
  resources:
  - roles
  - rolebindings
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
---
# Applications of all namespaces are looked after.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages-applications
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: tazuna-packages-applications
subjects:
- kind: ServiceAccount
  name: tazuna-packages
  namespace: tazuna-system
---
# Only the controller and Kubernetes itself change objects of applications,
# unless they are in maintenance.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-heritage
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: '!(request.userInfo.username in [''system:kube-controller-manager'',
      ''system:kube-scheduler'', ''system:apiserver'', ''system:serviceaccount:tazuna-system:tazuna-packages''])
      && !request.userInfo.username.startsWith(''system:serviceaccount:kube-system:'')
      && !(''system:nodes'' in request.userInfo.groups)'
    name: not-trusted
  - expression: '!has((request.operation == ''CREATE'' ? object : oldObject).metadata.labels)
      || !(''maintenance.deckhouse.io/no-resource-reconciliation'' in (request.operation
      == ''CREATE'' ? object : oldObject).metadata.labels)'
    name: not-in-maintenance
  - expression: '!(request.operation == ''UPDATE'' && request.resource.resource ==
      ''secrets'' && has(oldObject.metadata.labels) && ''packages.deckhouse.io/initial-secret''
      in oldObject.metadata.labels)'
    name: no-initial-secret
  matchConstraints:
    excludeResourceRules:
    - apiGroups:
      - ""
      - events.k8s.io
      - coordination.k8s.io
      - discovery.k8s.io
      apiVersions:
      - '*'
      operations:
      - '*'
      resources:
      - events
      - leases
      - endpoints
      - endpointslices
    objectSelector:
      matchLabels:
        heritage: deckhouse
    resourceRules:
    - apiGroups:
      - '*'
      apiVersions:
      - '*'
      operations:
      - UPDATE
      - DELETE
      resources:
      - '*'
      - pods/resize
      scope: Namespaced
  validations:
  - expression: "false"
    message: 'it belongs to an application: change the Application''s settings, or
      set spec.maintenance to NoResourceReconciliation'
    messageExpression: 'request.resource.resource + '' '' + request.namespace + ''/''
      + (request.operation == ''CREATE'' ? object : oldObject).metadata.name + '':
      '' + ''it belongs to an application: change the Application\''s settings, or
      set spec.maintenance to NoResourceReconciliation'''
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-heritage
spec:
  policyName: tazuna-heritage
  validationActions:
  - Deny
---
# Only the controller and Kubernetes itself change objects of applications,
# unless they are in maintenance.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-instance-objects
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: '!(request.userInfo.username in [''system:kube-controller-manager'',
      ''system:kube-scheduler'', ''system:apiserver'', ''system:serviceaccount:tazuna-system:tazuna-packages''])
      && !request.userInfo.username.startsWith(''system:serviceaccount:kube-system:'')
      && !(''system:nodes'' in request.userInfo.groups)'
    name: not-trusted
  - expression: '!has((request.operation == ''CREATE'' ? object : oldObject).metadata.labels)
      || !(''maintenance.deckhouse.io/no-resource-reconciliation'' in (request.operation
      == ''CREATE'' ? object : oldObject).metadata.labels)'
    name: not-in-maintenance
  - expression: '!(request.operation == ''UPDATE'' && request.resource.resource ==
      ''secrets'' && has(oldObject.metadata.labels) && ''packages.deckhouse.io/initial-secret''
      in oldObject.metadata.labels)'
    name: no-initial-secret
  - expression: '(request.operation == ''CREATE'' ? object : oldObject).metadata.name.startsWith(''d8a-'')'
    name: named-for-an-instance
  - expression: '!(request.operation == ''DELETE'' && request.resource.group == ''''
      && request.resource.resource == ''pods'')'
    name: no-deleted-pod
  - expression: '!request.userInfo.username.matches(''^system:serviceaccount:[^:]+:d8a-'')'
    name: not-by-an-application
  matchConstraints:
    excludeResourceRules:
    - apiGroups:
      - ""
      - events.k8s.io
      - coordination.k8s.io
      - discovery.k8s.io
      apiVersions:
      - '*'
      operations:
      - '*'
      resources:
      - events
      - leases
      - endpoints
      - endpointslices
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - '*'
      apiVersions:
      - '*'
      operations:
      - UPDATE
      - DELETE
      - CREATE
      resources:
      - '*'
      - pods/resize
      scope: Namespaced
  validations:
  - expression: "false"
    message: 'names that begin with d8a- belong to applications: change the Application''s
      settings, or set its spec.maintenance to NoResourceReconciliation'
    messageExpression: 'request.resource.resource + '' '' + request.namespace + ''/''
      + (request.operation == ''CREATE'' ? object : oldObject).metadata.name + '':
      '' + ''names that begin with d8a- belong to applications: change the Application\''s
      settings, or set its spec.maintenance to NoResourceReconciliation'''
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-instance-objects
spec:
  policyName: tazuna-instance-objects
  validationActions:
  - Deny
---
# Only the controller and Kubernetes itself change objects of applications,
# unless they are in maintenance.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-instance-scale
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: '!(request.userInfo.username in [''system:kube-controller-manager'',
      ''system:kube-scheduler'', ''system:apiserver'', ''system:serviceaccount:tazuna-system:tazuna-packages''])
      && !request.userInfo.username.startsWith(''system:serviceaccount:kube-system:'')
      && !(''system:nodes'' in request.userInfo.groups)'
    name: not-trusted
  - expression: '!request.userInfo.username.matches(''^system:serviceaccount:[^:]+:(d8a-|keda-operator$)'')'
    name: not-by-an-application-or-keda
  matchConstraints:
    resourceRules:
    - apiGroups:
      - '*'
      apiVersions:
      - '*'
      operations:
      - UPDATE
      resources:
      - '*/scale'
      scope: Namespaced
  paramKind:
    apiVersion: deckhouse.io/v1alpha1
    kind: Application
  validations:
  - expression: '!(request.name + ''-'').startsWith(''d8a-'' + params.metadata.name
      + ''-'') || has(params.spec.maintenance) && params.spec.maintenance != '''''
    messageExpression: 'request.name + '' belongs to the Application '' + params.metadata.name
      + '': change its settings, or set its spec.maintenance to NoResourceReconciliation'''
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-instance-scale
spec:
  paramRef:
    parameterNotFoundAction: Allow
    selector: {}
  policyName: tazuna-instance-scale
  validationActions:
  - Deny
---
# The controller fills in how it is asked, with the authority of its certificate. Until
# then no webhook is called.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-applications
---
# Leads to the Pod that works, which the controller labels.
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: tazuna-system
spec:
  ports:
  - name: metrics
    port: 8080
    protocol: TCP
    targetPort: metrics
  - name: webhook
    port: 443
    protocol: TCP
    targetPort: webhook
  selector:
    app.kubernetes.io/name: tazuna-packages
    packages.tazuna.pepabo.com/leader: "true"
  type: ClusterIP
---
# Of several replicas one works and the others stand by.
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: tazuna-system
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tazuna-packages
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: controller
      labels:
        app.kubernetes.io/component: controller
        app.kubernetes.io/name: tazuna-packages
        app.kubernetes.io/part-of: kubectl-tazuna
    spec:
      containers:
      - args:
        - packages
        - controller
        - --install-crds=false
        - --system-namespace=tazuna-system
        - --packages-dir=/var/lib/tazuna/packages
        - --metrics-bind-address=:8080
        - --health-probe-bind-address=:8081
        - --log-format=json
        - --webhook-bind-address=:9443
        - --webhook-service=tazuna-system/tazuna-packages
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: HOME
          value: /var/lib/tazuna
        - name: XDG_CACHE_HOME
          value: /var/lib/tazuna/cache
        - name: XDG_RUNTIME_DIR
          value: /run/tazuna
        - name: TMPDIR
          value: /tmp
        image: ghcr.io/kubectl-tazuna/kubectl-tazuna:v1.2.3
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /healthz
            port: health
          periodSeconds: 20
          timeoutSeconds: 3
        name: controller
        ports:
        - containerPort: 8080
          name: metrics
          protocol: TCP
        - containerPort: 8081
          name: health
          protocol: TCP
        - containerPort: 9443
          name: webhook
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz
            port: health
          periodSeconds: 5
          timeoutSeconds: 3
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 50m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /var/lib/tazuna
          name: work
        - mountPath: /run/tazuna
          name: run
        - mountPath: /tmp
          name: tmp
      nodeSelector:
        kubernetes.io/os: linux
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: tazuna-packages
      terminationGracePeriodSeconds: 60
      volumes:
      - emptyDir: {}
        name: work
      - emptyDir: {}
        name: run
      - emptyDir: {}
        name: tmp
