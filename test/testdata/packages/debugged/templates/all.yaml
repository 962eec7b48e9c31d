{{- $name := printf "d8a-%s-web" .Application.Instance.Name }}
{{- if eq .Values.fault "template" }}{{ fail "the host is missing" }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {fault: {{ .Values.fault }}}
  {{- if eq .Values.fault "finalizer" }}
  finalizers: [example.com/backup]
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata:
      labels: {app: {{ $name }}}
      annotations:
        applied: "{{ .Values.internal.applied }}"
        {{- if eq .Values.fault "image" }}
        standin.tazuna.dev/waiting: ImagePullBackOff
        {{- end }}
    spec: {containers: [{name: app, image: "app:1"}]}
