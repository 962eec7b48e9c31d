# For users who set up clusters: namespaces, CRDs, roles, webhook configurations and
# namespaced objects. To grant permissions, a user must have them or have the verb escalate.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: tazuna-cluster-deployer}
rules:
- apiGroups: ["*"]
  resources: ["*"]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, clusterroles]
  verbs: [bind, escalate]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: tazuna-cluster-deployer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: tazuna-cluster-deployer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
