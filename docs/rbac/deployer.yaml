# For users who apply to one namespace: apply, apply --prune, destroy, state sync.
# Namespace tazuna must exist.
#
# In namespace tazuna: the record and the lock. delete is for locks, destroyed records
# and unused parts of a record.
#
# This role can read and change the records of all manifests, also those of other namespaces.
# They hold the last applied objects in plain text, except for masked values.
# manifest-deployer.yaml is limited to one manifest.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-deployer, namespace: tazuna}
rules:
- {apiGroups: [""], resources: [configmaps], verbs: [get, list, create, update, delete]}
- {apiGroups: [""], resources: [secrets], verbs: [get, create, update, delete]}
# list is optional. It saves requests in a run that writes more than ten manifests.
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, create, update, delete]}
---
# In the namespace of the objects. Add the kinds that your files have. A server-side
# apply is a patch, even if it creates the object. watch is for waiting. delete is for
# --prune, destroy and replacements.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-deployer, namespace: APP}
rules:
- apiGroups: [""]
  resources: [configmaps, secrets, services, serviceaccounts]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
# For finding the PVCs of a custom resource. Without these permissions, its deletion needs --prune-protected.
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}
- {apiGroups: [apps], resources: [statefulsets], verbs: [list]}
# For the other guards. Without these permissions, a run deletes a Secret that a CronJob needs, or the owner of a snapshot.
- {apiGroups: [apps], resources: [daemonsets], verbs: [list]}
- {apiGroups: [batch], resources: [cronjobs, jobs], verbs: [list]}
- {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [list]}
# For explaining a failed rollout. Without these permissions, the explanation is shorter.
- {apiGroups: [""], resources: [pods, events], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods/log], verbs: [get]}
- {apiGroups: [apps], resources: [replicasets], verbs: [get, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-deployer, namespace: tazuna}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-deployer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-deployer, namespace: APP}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-deployer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
