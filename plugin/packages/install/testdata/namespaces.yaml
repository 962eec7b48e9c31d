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
# Applications of this namespace are looked after.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages-applications
  namespace: blog
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: tazuna-packages-applications
subjects:
- kind: ServiceAccount
  name: tazuna-packages
  namespace: tazuna-system
---
# Applications of this namespace are looked after.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages-applications
  namespace: shop
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: tazuna-packages-applications
subjects:
- kind: ServiceAccount
  name: tazuna-packages
  namespace: tazuna-system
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
        - --namespaces=shop
        - --namespaces=blog
        - --namespaces=shop
        - --platform-version=v1.70.0
        - --drift-interval=15m
        - --log-level=debug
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
