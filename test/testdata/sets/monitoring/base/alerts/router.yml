route:
  receiver: silent
  group_by: [alertname, namespace]
  group_wait: 30s
receivers:
- name: silent
