// Package schema validates the settings and values of an application package. It loads
// openapi/settings.yaml and openapi/values.yaml, fills in defaults, and checks values.
//
// # Data flow
//
//	settings.yaml ─┐
//	               ├─ Load: read ─ x-extend ─ nodes ─ closed ─► Set{Settings, Values} + Findings
//	values.yaml  ──┘
//
//	Schema.Default(values)            fills in defaults
//	Schema.Validate(values, Check)    checks types, forbidden properties and CEL rules
//	Schema.Frozen(old, new)           checks immutable fields
//	Schema.Granted                    checks fields that name a resource of the project
//	Schema.Mask(values)               masks secrets
//	Schema.Example(), Published()     return example settings, and the schema for catalogues
//
// A Schema is immutable after Load. Load compiles everything, so a schema without Error
// findings always works. Loading takes milliseconds. A Schema uses some hundred kilobytes,
// mostly for its rules, so all instances of one version of a package share it.
//
// # Schema language
//
// Schemas are OpenAPI v3: JSON schema draft 4 with nullable. A JSON schema library checks them.
// These rules of the platform apply in addition:
//
//   - x-extend in values.yaml merges the schema with the schema of the settings. Keywords in
//     values.yaml override those of the settings, and required is the union of both lists. Only
//     settings.yaml can be extended.
//   - An object without additionalProperties allows only the declared properties. This applies
//     to the whole document, and in properties, items and definitions. It doesn't apply
//     directly below patternProperties and additionalProperties. In a branch of allOf, anyOf,
//     oneOf or not, it applies only with "type: object", because branches usually restrict an
//     object that is declared outside.
//   - A default applies if the parent object exists. Defaults also apply below
//     patternProperties, additionalProperties and items, but not in branches. If a value can't
//     be null, null counts as missing.
//   - x-deckhouse-validations [{expression, message}] and x-kubernetes-validations [{rule,
//     message, …}] are CEL rules. The libraries of the API server compile them with the types
//     of the schema. If the types of a rule in x-deckhouse-validations don't fit, it is
//     compiled without types and with all numbers as double, as on the platform. Such a rule
//     also passes if it reads a missing key. A rule with oldSelf is checked only for changes.
//   - x-deckhouse-immutable, x-deckhouse-grantable-resource, x-example, x-examples and
//     x-required-for-helm (required when templates are rendered) are supported.
//   - format: password, writeOnly: true and x-secret: true mark a secret.
//
// # Invariants
//
//   - Functions neither change their arguments nor do any IO.
//   - A number is an int64 if it fits, and otherwise a json.Number, as in package object. An
//     integer of more than 64 bits is a fault, and so is a number that doesn't fit in a
//     float64. Otherwise the value would silently change.
//   - A fault has the path of the value, the expected and the actual type, and the file and
//     line in the schema. It never quotes the value. Messages of rules come from the package's
//     author. A computed message (messageExpression) is used only if no field below is a
//     secret.
//   - Unknown keywords are findings, because a misspelt keyword would check nothing. Other
//     findings are rules that work here but fail on the platform, and settings that the schema
//     of values doesn't declare.
//   - Results are the same as those of the OpenAPI validator of Kubernetes. Defaults are the
//     same as those of its structural schemas. Tests compare them on random schemas, as far as
//     both support them.
package schema
