apiVersion: v1
kind: Namespace
metadata:
  name: shop
---
# Denies all traffic: the empty list is a desired value.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: closed
  namespace: shop
spec:
  podSelector: {}
  policyTypes: [Ingress]
  ingress: []
