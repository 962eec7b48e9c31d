# Like deployer.yaml, but limited to the record of one manifest. APP is both the namespace
# of the objects and the name of the manifest (--manifest, or name in tazuna.yaml).
# Namespace tazuna must exist.
#
# A record over 900 KiB has more parts, named tazuna-state-APP.1, tazuna-record-APP.1,
# tazuna-history-APP.1 and so on. Add these names. RBAC can't limit create to names. list is
# for --prune and destroy. It reveals the object names and hashes of other manifests, but no content.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-manifest-deployer, namespace: tazuna}
rules:
- {apiGroups: [""], resources: [configmaps], verbs: [list, create]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [tazuna-state-APP], verbs: [get, update, delete]}
- {apiGroups: [""], resources: [secrets], verbs: [create]}
- {apiGroups: [""], resources: [secrets], resourceNames: [tazuna-record-APP, tazuna-history-APP], verbs: [get, update, delete]}
- {apiGroups: [""], resources: [secrets], resourceNames: [tazuna-hash-key], verbs: [get]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [tazuna-lock-APP], verbs: [get, update, delete]}
---
# In the namespace of the objects. Add the kinds that your files have.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: tazuna-manifest-deployer, namespace: APP}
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
- {apiGroups: [""], resources: [pods, events], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [pods/log], verbs: [get]}
- {apiGroups: [apps], resources: [replicasets], verbs: [get, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-manifest-deployer, namespace: tazuna}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-manifest-deployer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: tazuna-manifest-deployer, namespace: APP}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tazuna-manifest-deployer}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: USER}]
