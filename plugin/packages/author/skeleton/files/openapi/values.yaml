# The schema of .Values in templates: the settings, and the values that hooks add.
x-extend:
  schema: settings.yaml
type: object
properties:
  # Hooks and workloads may create objects that no template has. To delete them with the
  # Application, list their kinds here, and label them packages.deckhouse.io/instance=INSTANCE.
  orphanResources:
    type: array
    default: []
    items:
      type: object
      required: [kind, version]
      properties:
        kind:
          type: string
        version:
          type: string
  internal:
    type: object
    default: {}
    properties:
      peers:
        type: array
        default: []
        items:
          type: string
