# Pods pull their images with the credentials of the PackageRepository. Every user who can read
# this Secret gets them. If your registry needs no login, delete this file and imagePullSecrets.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "name" (list . "registry") }}
type: kubernetes.io/dockerconfigjson
data:
  .dockerconfigjson: {{ .Application.Package.Registry.dockercfg }}
