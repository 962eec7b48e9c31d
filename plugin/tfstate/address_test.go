package tfstate

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const example = `{"outputs": {"ids": {"value": [9007199254740993]}}, "resources": [{"type": "db", "name": "main", "instances": [
	{"index_key": 0, "attributes": {"url": "u", "port": 1, "password": "p"}, "sensitive_attributes": [[{"type": "get_attr", "value": "url"}]]}]}]}`

func TestAddresses(t *testing.T) {
	state, err := object.DecodeJSON([]byte(example))
	require.NoError(t, err)
	for address, want := range map[string][]any{
		"output.ids[0]": {"9007199254740993", false, true}, "db.main[0].port": {"1", false, true},
		"db.main[0].url": {"u", true, true}, "db.main.0.password": {"p", true, true},
		"db.main.port": {"null", false, false}, "output": {"null", false, false}, "output.ids[1]": {"null", false, false},
	} {
		value, sensitive, err := find(state, address)
		assert.Equal(t, want, []any{Text(value), sensitive, err == nil}, address)
	}
}

func FuzzAddress(f *testing.F) {
	state, err := object.DecodeJSON([]byte(example))
	require.NoError(f, err)
	f.Add(`db.main[0]["url"]`)
	f.Fuzz(func(t *testing.T, address string) {
		value, _, err := find(state, address)
		assert.NotEqual(t, value == nil, err == nil)
	})
}

func TestAttributesWithPlainNamesMayBeSecret(t *testing.T) {
	state, err := object.DecodeJSON([]byte(`{"resources": [
		{"type": "aws_ssm_parameter", "name": "a", "instances": [{"attributes": {"value": "v", "name": "n"}}]},
		{"type": "queue", "name": "a", "instances": [{"attributes": {"value": "v", "primary_connection_string": "c"}}]}]}`))
	require.NoError(t, err)
	for address, want := range map[string]bool{
		"aws_ssm_parameter.a.value": true, "aws_ssm_parameter.a.name": false,
		"queue.a.value": false, "queue.a.primary_connection_string": true,
	} {
		_, sensitive, err := find(state, address)
		require.NoError(t, err)
		assert.Equal(t, want, sensitive, address)
	}
}
