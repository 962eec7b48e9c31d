{{- /* A platform without a domain for applications gets no Ingress. */}}
{{- $platform := .Platform.applications }}
{{- if $platform.publicDomainTemplate }}
{{- $host := printf $platform.publicDomainTemplate .Application.Instance.Name .Application.Instance.Namespace }}
# The annotation makes the address an endpoint of the application (status.urls).
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "name" (list . "server") }}
  annotations:
    packages.deckhouse.io/application-endpoint-description: The server
    {{- if eq $platform.https.mode "CertManager" }}
    cert-manager.io/cluster-issuer: {{ $platform.https.certManager.clusterIssuerName }}
    {{- end }}
spec:
  ingressClassName: {{ $platform.ingressClass }}
  {{- if eq $platform.https.mode "CertManager" }}
  tls:
  - hosts: [{{ $host }}]
    secretName: {{ include "name" (list . "tls") }}
  {{- else if eq $platform.https.mode "CustomCertificate" }}
  tls: # without a Secret, the ingress controller uses its default certificate
  - hosts: [{{ $host }}]
  {{- end }}
  rules:
  - host: {{ $host }}
    http:
      paths:
      - path: /
        pathType: Prefix
        backend:
          service:
            name: {{ include "name" (list . "server") }}
            port: {name: http}
{{- end }}
