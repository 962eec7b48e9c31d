# The schema of spec.settings of an Application. A key that isn't declared
# here is refused.
type: object
properties:
  replicas:
    type: integer
    minimum: 1
    default: 2
    description: How many copies of the server run.
  greeting:
    type: string
    default: hello
    description: The text of the server's response.
x-deckhouse-validations:
- expression: self.replicas <= 10
  message: wanted at most 10 replicas
