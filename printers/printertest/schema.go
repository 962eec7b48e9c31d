package printertest

import (
	"bytes"
	"os"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"
)

// StrictSchema compiles the schema of an output so that it refuses fields that it doesn't describe.
// The published schema allows them, because later versions may add fields.
func StrictSchema(t *testing.T, path string) *jsonschema.Schema {
	t.Helper()
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NotContains(t, string(data), `"additionalProperties": false`)
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	require.NoError(t, err)
	refuseUnknownFields(document)
	compiler := jsonschema.NewCompiler()
	require.NoError(t, compiler.AddResource("schema.json", document))
	schema, err := compiler.Compile("schema.json")
	require.NoError(t, err)
	return schema
}

func refuseUnknownFields(schema any) {
	keywords, _ := schema.(map[string]any)
	for _, value := range keywords {
		refuseUnknownFields(value)
	}
	if keywords["type"] == "object" && keywords["properties"] != nil {
		keywords["additionalProperties"] = false
	}
}
