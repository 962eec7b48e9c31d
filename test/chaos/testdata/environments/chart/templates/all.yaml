apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {v: "{{ .Values.v }}"}
{{- if not (hasSuffix "-team" .Release.Namespace) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "{{ .Release.Name }}"}
{{- end }}
{{- if .Values.banner }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: banner}
{{- end }}
{{- if .Values.invalid }}
---
apiVersion: v1
kind: Service
metadata: {name: invalid}
spec: {ports: [{port: 70000}]}
{{- end }}
{{- range list "pre-install" "pre-upgrade" }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: "{{ . }}", annotations: {helm.sh/hook: "{{ . }}"}}
data: {v: "{{ $.Values.v }}"}
{{- end }}
---
# It has no values, so that destroy needn't repeat them.
apiVersion: v1
kind: ConfigMap
metadata: {name: pre-delete, annotations: {helm.sh/hook: pre-delete}}
