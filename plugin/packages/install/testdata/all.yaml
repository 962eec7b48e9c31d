apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
    pod-security.kubernetes.io/enforce: restricted
  name: elsewhere
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: elsewhere
---
# All permissions in the whole cluster, because of --rbac=cluster-admin.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  annotations:
    kapp.k14s.io/update-strategy: fallback-on-replace
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cluster-admin
subjects:
- kind: ServiceAccount
  name: tazuna-packages
  namespace: elsewhere
---
# Only the controller, trusted operators and Kubernetes itself change objects of
# applications, unless they are in maintenance. Users may restart workloads.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  annotations:
    packages.tazuna.pepabo.com/trusted-operators: cert-manager/cert-manager
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-heritage
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: '!(request.userInfo.username in [''system:kube-controller-manager'',
      ''system:kube-scheduler'', ''system:apiserver'', ''system:serviceaccount:elsewhere:tazuna-packages'',
      ''system:serviceaccount:cert-manager:cert-manager'']) && !request.userInfo.username.startsWith(''system:serviceaccount:kube-system:'')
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
      resources:
      - '*'
      - pods/resize
      scope: Namespaced
  validations:
  - expression: |-
      request.operation == 'UPDATE' && request.resource.group == 'apps' && request.resource.resource in ['deployments', 'statefulsets', 'daemonsets'] &&
      object.spec.template.metadata.?annotations[?'kubectl.kubernetes.io/restartedAt'] != oldObject.spec.template.metadata.?annotations[?'kubectl.kubernetes.io/restartedAt'] &&
      [object, oldObject].all(o, o.metadata.all(k, k in ['annotations', 'generation', 'managedFields'] || object.metadata[?k] == oldObject.metadata[?k])) &&
      [object, oldObject].all(o, o.metadata.?annotations.orValue({}).all(k, k in ['deprecated.daemonset.template.generation'] || object.metadata.?annotations.orValue({})[?k] == oldObject.metadata.?annotations.orValue({})[?k])) &&
      [object, oldObject].all(o, o.spec.all(k, k in ['template'] || object.spec[?k] == oldObject.spec[?k])) &&
      [object, oldObject].all(o, o.spec.template.all(k, k in ['metadata'] || object.spec.template[?k] == oldObject.spec.template[?k])) &&
      [object, oldObject].all(o, o.spec.template.metadata.all(k, k in ['annotations'] || object.spec.template.metadata[?k] == oldObject.spec.template.metadata[?k])) &&
      [object, oldObject].all(o, o.spec.template.metadata.?annotations.orValue({}).all(k, k in ['kubectl.kubernetes.io/restartedAt'] || object.spec.template.metadata.?annotations.orValue({})[?k] == oldObject.spec.template.metadata.?annotations.orValue({})[?k]))
    message: 'this object belongs to an application: change the Application''s settings,
      or set spec.maintenance to NoResourceReconciliation'
    messageExpression: 'request.resource.resource + '' '' + request.namespace + ''/''
      + (request.operation == ''CREATE'' ? object : oldObject).metadata.name + '':
      '' + ''this object belongs to an application: change the Application\''s settings,
      or set spec.maintenance to NoResourceReconciliation'' + (request.userInfo.username.matches(''^system:serviceaccount:[^:]+:[^:]+$'')
      ? ''. To allow this operator, install the controller with --trusted-operator=''
      + request.userInfo.username.split('':'')[2] + ''/'' + request.userInfo.username.split('':'')[3]
      : '''')'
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
# Only the controller, trusted operators and Kubernetes itself change objects of
# applications, unless they are in maintenance. Users may restart workloads.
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
      ''system:kube-scheduler'', ''system:apiserver'', ''system:serviceaccount:elsewhere:tazuna-packages'',
      ''system:serviceaccount:cert-manager:cert-manager'']) && !request.userInfo.username.startsWith(''system:serviceaccount:kube-system:'')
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
      - CREATE
      resources:
      - '*'
      - pods/resize
      scope: Namespaced
  validations:
  - expression: |-
      request.operation == 'UPDATE' && request.resource.group == 'apps' && request.resource.resource in ['deployments', 'statefulsets', 'daemonsets'] &&
      object.spec.template.metadata.?annotations[?'kubectl.kubernetes.io/restartedAt'] != oldObject.spec.template.metadata.?annotations[?'kubectl.kubernetes.io/restartedAt'] &&
      [object, oldObject].all(o, o.metadata.all(k, k in ['annotations', 'generation', 'managedFields'] || object.metadata[?k] == oldObject.metadata[?k])) &&
      [object, oldObject].all(o, o.metadata.?annotations.orValue({}).all(k, k in ['deprecated.daemonset.template.generation'] || object.metadata.?annotations.orValue({})[?k] == oldObject.metadata.?annotations.orValue({})[?k])) &&
      [object, oldObject].all(o, o.spec.all(k, k in ['template'] || object.spec[?k] == oldObject.spec[?k])) &&
      [object, oldObject].all(o, o.spec.template.all(k, k in ['metadata'] || object.spec.template[?k] == oldObject.spec.template[?k])) &&
      [object, oldObject].all(o, o.spec.template.metadata.all(k, k in ['annotations'] || object.spec.template.metadata[?k] == oldObject.spec.template.metadata[?k])) &&
      [object, oldObject].all(o, o.spec.template.metadata.?annotations.orValue({}).all(k, k in ['kubectl.kubernetes.io/restartedAt'] || object.spec.template.metadata.?annotations.orValue({})[?k] == oldObject.spec.template.metadata.?annotations.orValue({})[?k]))
    message: 'names that begin with d8a- belong to applications: change the Application''s
      settings, or set its spec.maintenance to NoResourceReconciliation'
    messageExpression: 'request.resource.resource + '' '' + request.namespace + ''/''
      + (request.operation == ''CREATE'' ? object : oldObject).metadata.name + '':
      '' + ''names that begin with d8a- belong to applications: change the Application\''s
      settings, or set its spec.maintenance to NoResourceReconciliation'' + (request.userInfo.username.matches(''^system:serviceaccount:[^:]+:[^:]+$'')
      ? ''. To allow this operator, install the controller with --trusted-operator=''
      + request.userInfo.username.split('':'')[2] + ''/'' + request.userInfo.username.split('':'')[3]
      : '''')'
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
# Only the controller, trusted operators and Kubernetes itself change objects of
# applications, unless they are in maintenance. Users may restart workloads.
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
      ''system:kube-scheduler'', ''system:apiserver'', ''system:serviceaccount:elsewhere:tazuna-packages'',
      ''system:serviceaccount:cert-manager:cert-manager'']) && !request.userInfo.username.startsWith(''system:serviceaccount:kube-system:'')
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
  - expression: '!(oldObject.metadata.name + ''-'').startsWith(''d8a-'' + params.metadata.name
      + ''-'') || has(params.spec.maintenance) && params.spec.maintenance != '''''
    messageExpression: 'oldObject.metadata.name + '' belongs to the Application ''
      + params.metadata.name + '': change its settings, or set its spec.maintenance
      to NoResourceReconciliation'' + (request.userInfo.username.matches(''^system:serviceaccount:[^:]+:[^:]+$'')
      ? ''. To allow this operator, install the controller with --trusted-operator=''
      + request.userInfo.username.split('':'')[2] + ''/'' + request.userInfo.username.split('':'')[3]
      : '''')'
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
# Only the controller, trusted operators and Kubernetes itself change objects of
# applications, unless they are in maintenance. Users may restart workloads.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-instance-deletion
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: '!(request.userInfo.username in [''system:kube-controller-manager'',
      ''system:kube-scheduler'', ''system:apiserver'', ''system:serviceaccount:elsewhere:tazuna-packages'',
      ''system:serviceaccount:cert-manager:cert-manager'']) && !request.userInfo.username.startsWith(''system:serviceaccount:kube-system:'')
      && !(''system:nodes'' in request.userInfo.groups)'
    name: not-trusted
  - expression: '!oldObject.metadata.?labels[?''maintenance.deckhouse.io/no-resource-reconciliation''].hasValue()'
    name: not-in-maintenance
  - expression: oldObject.metadata.?labels[?'heritage'].orValue('') == 'deckhouse'
      || oldObject.metadata.name.startsWith('d8a-') && request.resource.resource !=
      'pods' && !request.userInfo.username.matches('^system:serviceaccount:[^:]+:d8a-')
    name: protected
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
      - DELETE
      resources:
      - '*'
      - pods/resize
      scope: Namespaced
  paramKind:
    apiVersion: deckhouse.io/v1alpha1
    kind: Application
  validations:
  - expression: '!(oldObject.metadata.?labels[?''packages.deckhouse.io/instance''].hasValue()
      ? oldObject.metadata.?labels[?''packages.deckhouse.io/instance''].value() ==
      params.metadata.name : (oldObject.metadata.name + ''-'').startsWith(''d8a-''
      + params.metadata.name + ''-'')) || has(params.spec.maintenance) && params.spec.maintenance
      != '''''
    messageExpression: 'oldObject.metadata.name + '' belongs to the Application ''
      + params.metadata.name + '': change its settings, or set its spec.maintenance
      to NoResourceReconciliation'' + (request.userInfo.username.matches(''^system:serviceaccount:[^:]+:[^:]+$'')
      ? ''. To allow this operator, install the controller with --trusted-operator=''
      + request.userInfo.username.split('':'')[2] + ''/'' + request.userInfo.username.split('':'')[3]
      : '''')'
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-instance-deletion
spec:
  paramRef:
    parameterNotFoundAction: Allow
    selector: {}
  policyName: tazuna-instance-deletion
  validationActions:
  - Deny
---
# The controller adds the webhooks and their CA bundle when it starts. Until
# then no webhook is called.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  labels:
    app.kubernetes.io/managed-by: kubectl-tazuna
    app.kubernetes.io/part-of: tazuna-packages
  name: tazuna-applications
---
# Selects the leader's Pod, which the controller labels.
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: elsewhere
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
# One replica leads, and the others stand by.
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: elsewhere
spec:
  replicas: 3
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
        a.example/b: c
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
        - --system-namespace=elsewhere
        - --packages-dir=/var/lib/tazuna/packages
        - --metrics-bind-address=:8080
        - --health-probe-bind-address=:8081
        - --log-format=json
        - --webhook-bind-address=:9443
        - --webhook-service=elsewhere/tazuna-packages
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
        resources: {}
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
      imagePullSecrets:
      - name: pull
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
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/name: tazuna-packages
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - emptyDir: {}
        name: work
      - emptyDir: {}
        name: run
      - emptyDir: {}
        name: tmp
---
# A drain of nodes evicts one replica at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: elsewhere
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: tazuna-packages
  unhealthyPodEvictionPolicy: AlwaysAllow
---
# Prometheus scrapes the leading controller.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: elsewhere
spec:
  endpoints:
  - honorLabels: true
    interval: 60s
    port: metrics
  selector:
    matchLabels:
      app.kubernetes.io/name: tazuna-packages
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/name: tazuna-packages
    app.kubernetes.io/part-of: kubectl-tazuna
  name: tazuna-packages
  namespace: elsewhere
spec:
  groups:
  - name: tazuna-packages
    rules:
    - alert: ApplicationIsInMaintenanceMode
      annotations:
        description: Its objects are neither applied nor restored. To end this, remove
          spec.maintenance of the Application.
        summary: Application {{ $labels.namespace }}/{{ $labels.name }} is in maintenance.
      expr: max by (namespace, name) (deckhouse_application_maintenance) == 1
      labels:
        severity_level: "6"
