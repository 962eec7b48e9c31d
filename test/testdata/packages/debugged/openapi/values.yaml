x-extend: {schema: settings.yaml}
type: object
properties:
  internal:
    type: object
    default: {}
    properties:
      applied: {type: integer, default: 0}
      token: {type: string, format: password}
