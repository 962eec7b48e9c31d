package formats

import (
	"bytes"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// The output of -o json matches the schema in docs/schemas.
func TestPlanJSONFollowsItsSchema(t *testing.T) {
	schema := printertest.StrictSchema(t, "../../docs/schemas/plan.v1alpha1.json")
	var out bytes.Buffer
	require.NoError(t, Write(&out, "json", printertest.SampleReport(t)))
	value, err := jsonschema.UnmarshalJSON(&out)
	require.NoError(t, err)
	require.NoError(t, schema.Validate(value))

	value.(map[string]any)["surprise"] = true
	require.Error(t, schema.Validate(value), "the test finds a field that the schema lacks")
}
