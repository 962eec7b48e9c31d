{{- $name := printf "d8a-%s" .Application.Instance.Name }}
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}-release}
data:
  mode: "{{ if .Release.IsInstall }}install{{ end }}{{ if .Release.IsUpgrade }}upgrade{{ end }} {{ .Release.Revision }}"
  replicas: "{{ .Values.replicas }}"
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}-server}
spec:
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata: {labels: {app: {{ $name }}}}
    spec: {containers: [{name: server, image: registry.example.com/server}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test-{{ randAlphaNum 8 | lower }}
  annotations: {helm.sh/hook: test}
spec: {restartPolicy: Never, containers: [{name: test, image: registry.example.com/test}]}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-hook-{{ randAlphaNum 8 | lower }}
  annotations: {helm.sh/hook: pre-upgrade}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-seed
  annotations: {werf.io/deploy-on: install}
{{- if .Release.IsInstall }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}-welcome}
---
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}-login}
stringData: {password: "for-{{ .Values.replicas }}"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-data
  annotations: {werf.io/track-termination-mode: NonBlocking}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
{{- end }}
