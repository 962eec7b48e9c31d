package check

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// machine is the schema of the objects in these tests.
const machine = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: machines.demo.example}
spec:
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [model, zone]
            properties:
              model: {type: string}
              zone: {type: string, default: a}
              power: {type: string, enum: ["on", "off"]}
              slots: {type: integer, enum: [1, 2]}
              speed: {type: number}
              ready: {type: boolean}
              port: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
              limits: {type: object, additionalProperties: {type: integer}}
              anything: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {size: {type: integer}}}
              free: {type: object, additionalProperties: true}
              template: {type: object, x-kubernetes-embedded-resource: true, properties: {spec: {type: object}}}
              disks: {type: array, items: {type: object, properties: {size: {type: integer}}}}
              note: {type: string, nullable: true}
`

func TestFields(t *testing.T) {
	schema := openapi.DefinedSchema(fixture.Body(t, machine), "v1")
	for spec, want := range map[string][]string{
		"{model: m, power: 'on', slots: 2, speed: 1, ready: true, limits: {a: 1}}": nil,
		"{model: m, speed: 1.5}":                                        nil,
		"{model: m, slots: 1.0}":                                        nil,
		"{model: m, port: 80}":                                          nil,
		"{model: m, port: http}":                                        nil,
		"{model: m, note: null}":                                        nil,
		"{model: m, disks: [null, {size: 1}]}":                          nil,
		"{model: m, anything: {size: 1, other: [1]}}":                   nil,
		"{model: m, free: {a: {b: 1}}}":                                 nil,
		"{model: m, template: {apiVersion: v1, kind: A, metadata: {}}}": nil,

		"{zone: b}":                                {"spec.model: must be set"},
		"{model: m, power: up}":                    {"spec.power: must be one of on, off"},
		"{model: m, slots: 3}":                     {"spec.slots: must be one of 1, 2"},
		"{model: 7}":                               {"spec.model: must be a string, certainly"},
		"{model: 7.5}":                             {"spec.model: must be a string, certainly"},
		"{model: m, slots: '2'}":                   {"spec.slots: must be a whole number, certainly", "spec.slots: must be one of 1, 2"},
		"{model: m, speed: fast}":                  {"spec.speed: must be a number, certainly"},
		"{model: m, ready: 'true'}":                {"spec.ready: must be true or false, certainly"},
		"{model: m, port: true}":                   {"spec.port: must be a string or a whole number, certainly"},
		"{model: m, disks: {size: 1}}":             {"spec.disks: must be a list, certainly"},
		"{model: m, limits: {a.b: x}}":             {`spec.limits["a.b"]: must be a whole number, certainly`},
		"{model: m, anything: {size: big}}":        {"spec.anything.size: must be a whole number, certainly"},
		"{model: m, disks: [{size: 1}, {sie: 1}]}": {`spec.disks[1].sie: field not declared in schema; did you mean "size"?, certainly`},
		"[]": {"spec: must be a mapping, certainly"},
	} {
		body := fixture.Body(t, "apiVersion: demo.example/v1\nkind: Machine\nmetadata: {name: a, labels: {a: b}}\nspec: "+spec)
		var got []string
		for _, f := range Fields(body, schema, false) {
			text := f.Path.Describe(body) + ": " + f.Text
			if f.Certain {
				text += ", certainly"
			}
			got = append(got, text)
		}
		assert.Equal(t, want, got, spec)
	}
}

func TestFieldsAcceptsValuesWithoutSchema(t *testing.T) {
	body := fixture.Body(t, "apiVersion: demo.example/v1\nkind: Machine\nmetadata: {name: a}\nspec: {a: 1}")
	assert.Empty(t, Fields(body, nil, true))
	assert.Empty(t, Fields(body, openapi.DefinedSchema(fixture.Body(t, machine), "v2"), false))
}

func TestFieldsTreatsEmptyStringsOfBuiltInKindsAsMissing(t *testing.T) {
	schema := openapi.DefinedSchema(fixture.Body(t, machine), "v1")
	body := fixture.Body(t, "apiVersion: demo.example/v1\nkind: Machine\nmetadata: {name: a}\nspec: {model: m, power: ''}")
	assert.Empty(t, Fields(body, schema, true))
	assert.Len(t, Fields(body, schema, false), 1)
}
