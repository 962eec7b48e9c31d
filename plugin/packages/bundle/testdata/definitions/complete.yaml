apiVersion: v1
type: Application
name: dashboards
version: v1.2.3
stage: Preview
category: Monitoring
descriptions:
  en: Shows things.
  ru: Показывает.
requirements:
  kubernetes:
    constraint: ">= 1.30, < 2"
  deckhouse:
    constraint: "~1.71"
  modules:
    mandatory:
    - name: prometheus
      constraint: ">= 1.4"
    - name: user-authn
    conditional:
    - {name: cert-manager, constraint: ">= 1.12"}
    anyOf:
    - name: ingress
      description: Something that lets requests in.
      modules:
      - {name: ingress-nginx, constraint: ">= 1.10"}
      - {name: istio}
    - name: other ingress
      modules:
      - {name: istio, constraint: "< 3"}
    noneOf:
    - name: rivals
      modules:
      - name: grafana
disable:
  confirmation: true
  messages:
    en: Gone.
licensing:
  editions:
    ce: {available: true, enabledInBundles: [Default, Minimal]}
    se: {available: false}
versionCompatibilityRules:
  upgrade: {from: ">= 1.0", step: {patches: -1, minor: 1, major: 0}}
  downgrade: {step: {patches: -1, minor: 0, major: 0}}
