apiVersion: v1
kind: Namespace
metadata:
  name: tazuna
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations:
    tazuna.pepabo.com/manifest: shop
    tazuna.pepabo.com/session: 6ae6783f4fbde91b6eb88b73a48ed247
  name: tazuna-lock-shop
  namespace: tazuna
spec:
  acquireTime: "2026-11-29T12:00:00.000000Z"
  holderIdentity: alice@laptop pid 7 apply
  leaseDurationSeconds: 30
  leaseTransitions: 0
  renewTime: "2026-11-29T12:00:00.000000Z"
---
apiVersion: v1
data:
  _h3b85a5436a9d061cc37020b6fe04c059d6bbb06a9671c8a5fb0ad6439ccb9711: '{"contentHash":"","key":"shop//v1/ConfigMap/shop/xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"}'
  shop____v1__Namespace__shop: '{"contentHash":""}'
  shop____v1__Secret__other__token: '{"contentHash":""}'
  shop__apps__v1__Deployment__shop__web: '{"contentHash":""}'
  shop__rbac.authorization.k8s.io__v1__ClusterRole__shop_x3areader: '{"contentHash":""}'
kind: ConfigMap
metadata:
  annotations:
    applyset.kubernetes.io/additional-namespaces: other,shop
    applyset.kubernetes.io/contains-group-kinds: ClusterRole.rbac.authorization.k8s.io,ConfigMap,Deployment.apps,Namespace,Secret
    applyset.kubernetes.io/tooling: kubectl-tazuna/v1.2.3
    tazuna.pepabo.com/default-namespace: shop
    tazuna.pepabo.com/field-manager: tazuna
    tazuna.pepabo.com/last-run: '{"user":"alice","host":"laptop","pid":7,"operation":"apply","toolVersion":"v1.2.3","time":"2026-11-29T12:00:00Z","planDigest":"sha256:abc","result":"running","session":"6ae6783f4fbde91b6eb88b73a48ed247","listsHidden":true,"hidesPasswords":true,"format":4}'
    tazuna.pepabo.com/manifest: shop
  labels:
    applyset.kubernetes.io/id: applyset-yGFdUVVNWNRpgicBGOEvDYiV132PCc2-W3pzH1asdpw-v1
  name: tazuna-state-shop
  namespace: tazuna
