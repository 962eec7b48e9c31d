apiVersion: v1
kind: Pod
metadata: {name: debug}
spec: {containers: [{name: debug, image: "debug:1", envFrom: [{configMapRef: {name: of-pod}}, {secretRef: {name: owned}}]}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: site}
spec: {tls: [{secretName: of-ingress}], rules: [{host: site.example}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: 0 3 1 1 *
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: backup, image: "backup:1"}]
          volumes: [{name: data, persistentVolumeClaim: {claimName: of-cronjob}}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {minReplicas: 2, maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
