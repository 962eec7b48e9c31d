# Optional, beside another role: lets diff, plan and apply check all effects, and status check the Jobs of
# a CronJob. Without one of these permissions, its check reports "not checked" and the command goes on.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-effects, namespace: APP}
rules:
- apiGroups: [""]
  resources: [pods, services, configmaps, secrets, serviceaccounts, persistentvolumeclaims, resourcequotas, limitranges]
  verbs: [list]
- {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [list]}
- {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [list]}
- {apiGroups: [argoproj.io], resources: [rollouts], verbs: [list]}
- {apiGroups: [batch], resources: [cronjobs, jobs], verbs: [list]}
- {apiGroups: [networking.k8s.io], resources: [ingresses, networkpolicies], verbs: [list]}
- {apiGroups: [resource.k8s.io], resources: [resourceclaims, resourceclaimtemplates], verbs: [list]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
- apiGroups: [autoscaling, autoscaling.k8s.io, keda.sh]
  resources: [horizontalpodautoscalers, verticalpodautoscalers, scaledobjects]
  verbs: [list]
# For the dry run of a Pod. It also allows real Pods, so omit it for users who only read.
- {apiGroups: [""], resources: [pods], verbs: [create]}
---
# Add the kinds that your CustomResourceDefinitions define.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: tazuna-effects}
rules:
- {apiGroups: [""], resources: [persistentvolumes, nodes], verbs: [list]}
- apiGroups: [admissionregistration.k8s.io, apiregistration.k8s.io, apiextensions.k8s.io]
  resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations, apiservices, customresourcedefinitions]
  verbs: [list]
- apiGroups: [networking.k8s.io, node.k8s.io, scheduling.k8s.io, storage.k8s.io]
  resources: [ingresses, ingressclasses, runtimeclasses, priorityclasses, storageclasses]
  verbs: [list]
- {apiGroups: [gateway.networking.k8s.io], resources: ["*"], verbs: [list]}
- {apiGroups: [monitoring.coreos.com], resources: [servicemonitors, podmonitors], verbs: [list]}
- {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles, clusterrolebindings, rolebindings], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-effects, namespace: APP}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-effects}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: tazuna-effects}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: tazuna-effects}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
