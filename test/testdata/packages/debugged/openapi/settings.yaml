type: object
properties:
  fault: {type: string, default: none}
  replicas: {type: integer, default: 1}
  password: {type: string, format: password}
