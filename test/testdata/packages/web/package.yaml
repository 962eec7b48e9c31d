apiVersion: v1
type: Application
name: web
stage: General Availability
category: Web
descriptions:
  en: A web application without state, behind an address of its own.
  ru: Веб-приложение без состояния с собственным адресом.
requirements:
  kubernetes:
    constraint: ">= 1.29"
versionCompatibilityRules:
  upgrade:
    from: ">= 1.0"
    step: {patches: -1, minor: -1, major: -1}
  downgrade:
    step: {patches: -1, minor: -1, major: -1}
