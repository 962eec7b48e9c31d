# The schema of .Values in templates: the settings, and the values that hooks add.
x-extend:
  schema: settings.yaml
type: object
properties:
  # Kinds of objects that are deleted with the Application although they are in no
  # template: they carry the label packages.deckhouse.io/instance.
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
