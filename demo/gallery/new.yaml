apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, labels: {app.kubernetes.io/version: 1.15.0}}
spec:
  replicas: 2
  selector: {matchLabels: {app: checkout}}
  template:
    metadata: {labels: {app: checkout}}
    spec:
      containers:
      - name: checkout
        image: example.com/store/checkout:1.15.0
        env:
        - name: JAVA_TOOL_OPTIONS
          value: -Xms256m -Xmx1g -XX:+UseG1GC -Dlog.format=json -Dretry.maxAttempts=45 -Dpool.size=20 -Duser.timezone=UTC
---
apiVersion: v1
kind: ConfigMap
metadata: {name: proxy, labels: {app.kubernetes.io/version: 1.15.0}}
data:
  banner: 冬のセール 🎄 20% off
  nginx.conf: |
    server {
      listen 8080;
      location / {
        proxy_pass http://checkout;
        proxy_read_timeout 45s;
        proxy_buffering off;
      }
    }
---
apiVersion: v1
kind: ConfigMap
metadata: {name: limits}
data: {rate: "20", burst: "80"}
---
apiVersion: v1
kind: Service
metadata: {name: checkout}
spec: {selector: {app: checkout}, ports: [{port: 80}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: migrate, image: "example.com/store/migrate:1.15.0"}]
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: cart, labels: {app.kubernetes.io/version: 1.15.0}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: search, labels: {app.kubernetes.io/version: 1.15.0}}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: mail, labels: {app.kubernetes.io/version: 1.15.0}}}
