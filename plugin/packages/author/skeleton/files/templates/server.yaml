# An application is running when its Deployments and StatefulSets are: a package
# without any never becomes ready.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "name" (list . "server") }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      imagePullSecrets:
      - name: {{ include "name" (list . "registry") }}
      containers:
      - name: server
        image: {{ .Application.Package.Images.server }}
        ports:
        - {name: http, containerPort: 8080}
        envFrom:
        - configMapRef:
            name: {{ include "name" (list . "config") }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "name" (list . "server") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "labels" . | nindent 6 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "name" (list . "server") }}
spec:
  selector:
    {{- include "labels" . | nindent 4 }}
  ports:
  - {name: http, port: 80, targetPort: http}
