package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func TestSchemaMarksSecretPaths(t *testing.T) {
	for schema, want := range map[string][]object.Path{
		"{properties: {a: {type: string}, self: {$ref: '#'}}}":                               nil,
		"{properties: {a: {format: password}, b: {items: {writeOnly: true}}}}":               {{"a"}, {"b", "*"}},
		"{properties: {a: {x-deckhouse-ui-secure-field: true}}}":                             {{"a"}},
		"{oneOf: [{additionalProperties: {x-secret: true}}]}":                                {{"*"}},
		"{properties: {a: {$ref: '#/definitions/p'}}, definitions: {p: {format: password}}}": {{"a"}},
		"{properties: {a: {$ref: '#/definitions/missing'}}}":                                 {{"a"}},
		"{properties: {a: {format: password}, self: {$ref: '#'}}}":                           {{"a"}, {"self", "a"}, {"self", "self"}},
	} {
		body, err := yamlio.DecodeMap([]byte(schema), "schema", yamlio.Data)
		require.NoError(t, err)
		assert.Equal(t, want, FindBySchema(body), schema)
	}
}
