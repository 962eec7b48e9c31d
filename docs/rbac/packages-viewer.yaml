# For users who inspect applications: packages list, status, explain and events, and the
# commands that query the controller (dump, queue, scheduler, snapshots, render).
#
# A query runs a command in the controller's Pod. A user who may do that has all permissions of
# the controller and can see its Secrets. So give the second role only to administrators.
# Without it, the first four commands still work, and report which details are missing.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: tazuna-packages-viewer}
rules:
- {apiGroups: [deckhouse.io], resources: [applications], verbs: [get, list]}
- {apiGroups: [""], resources: [events], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: tazuna-packages-viewer}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: tazuna-packages-viewer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
---
# With Deckhouse, use the namespace d8-system and add the verb list for pods. The Lease
# isn't needed there. "packages logs" also needs get on pods/log.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-packages-viewer, namespace: tazuna-system}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
- {apiGroups: [""], resources: [pods], verbs: [get]}
- {apiGroups: [""], resources: [pods/exec], verbs: [create, get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-packages-viewer, namespace: tazuna-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-packages-viewer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
