# For a user who has the role edit in the namespace of the objects. It adds the record of the
# manifest APP. The notes in manifest-deployer.yaml apply. Namespace tazuna must exist.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-developer-APP, namespace: tazuna}
rules:
- {apiGroups: [""], resources: [configmaps], verbs: [list, create]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [tazuna-state-APP], verbs: [get, update, delete]}
- {apiGroups: [""], resources: [secrets], verbs: [create]}
- {apiGroups: [""], resources: [secrets], resourceNames: [tazuna-record-APP, tazuna-history-APP], verbs: [get, update, delete]}
- {apiGroups: [""], resources: [secrets], resourceNames: [tazuna-hash-key], verbs: [get]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [tazuna-lock-APP], verbs: [get, update, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-developer-APP, namespace: tazuna}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-developer-APP}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
