# For users who only read: diff, plan, history, state list, state diff. A dry run needs
# write permissions, so differences are marked "not verified by the server".
#
# In namespace tazuna. Without permission to read Secrets, the plugin knows only the hashes
# of the last apply, can't detect changed Secrets, and can't read the history.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-viewer, namespace: tazuna}
rules:
- {apiGroups: [""], resources: [configmaps], verbs: [get, list]}
- {apiGroups: [""], resources: [secrets], verbs: [get]}
---
# In every namespace with objects of the files. Add the kinds that your files have.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-viewer, namespace: APP}
rules:
- {apiGroups: [""], resources: [configmaps, secrets, services, serviceaccounts], verbs: [get, list]}
- {apiGroups: [apps], resources: [deployments], verbs: [get, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-viewer, namespace: tazuna}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-viewer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-viewer, namespace: APP}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-viewer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
