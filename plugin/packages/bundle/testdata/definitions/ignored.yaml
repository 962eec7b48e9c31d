# Keys that the platform accepts and silently ignores.
apiVersion: v1
type: Application
name: odd
version: 1.2.3
weight: 900
critical: true
exclusiveGroup: group
subsystems: [networking]
maintainers: [alice]
disable: {color: red}
requirements:
  kubernetes: {}
  deckhouse: {constraint: ""}
