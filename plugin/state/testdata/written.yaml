apiVersion: v1
data:
  _h3b85a5436a9d061cc37020b6fe04c059d6bbb06a9671c8a5fb0ad6439ccb9711: '{"contentHash":"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa","key":"shop//v1/ConfigMap/shop/xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"}'
  _metadata: '{"gitCommitHash":"0123abc","lastSyncedAt":"2026-11-29T12:00:00Z"}'
  shop____v1__Namespace__shop: '{"contentHash":"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}'
  shop____v1__Secret__other__token: '{"contentHash":""}'
  shop__apps__v1__Deployment__shop__web: '{"contentHash":"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}'
  shop__rbac.authorization.k8s.io__v1__ClusterRole__shop_x3areader: '{"contentHash":"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"}'
kind: ConfigMap
metadata:
  annotations:
    applyset.kubernetes.io/additional-namespaces: other,shop
    applyset.kubernetes.io/contains-group-kinds: ClusterRole.rbac.authorization.k8s.io,ConfigMap,Deployment.apps,Namespace,Secret
    applyset.kubernetes.io/tooling: kubectl-tazuna/v1.2.3
    tazuna.pepabo.com/default-namespace: shop
    tazuna.pepabo.com/field-manager: tazuna
    tazuna.pepabo.com/last-run: '{"user":"alice","host":"laptop","pid":7,"operation":"apply","toolVersion":"v1.2.3","time":"2026-11-29T12:00:00Z","planDigest":"sha256:abc","result":"done","session":"6ae6783f4fbde91b6eb88b73a48ed247","listsHidden":true,"hidesPasswords":true,"format":4}'
    tazuna.pepabo.com/manifest: shop
  labels:
    applyset.kubernetes.io/id: applyset-yGFdUVVNWNRpgicBGOEvDYiV132PCc2-W3pzH1asdpw-v1
  name: tazuna-state-shop
  namespace: tazuna
