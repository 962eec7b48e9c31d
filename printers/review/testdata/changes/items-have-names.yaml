apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: shop, namespace: shop}
spec:
  groups:
  - name: shop
    rules:
    - {alert: CartIsSlow, expr: cart_seconds > 2, for: 5m}
    - {alert: PaymentsFail, expr: failures > {{pick 5 500}}, labels: {severity: warning}}
    - {alert: PaymentsFail, expr: failures > 900, for: {{pick "1m" "2m"}}, labels: {severity: page}}
    - {record: "orders:rate", expr: "rate(orders[{{pick "5m" "1m"}}])"}
{{template "deployment" list "web" (printf `{containers: [{name: web, args: [--workers, "8", --keep-days, "%d", --log=%s, %s]}]}` (pick 30 3) (pick "info" "debug") (pick "--old" "--retries, '3'"))}}
