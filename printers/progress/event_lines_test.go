package progress

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// The output of -o events matches the schema in docs/schemas for every event type in
// it.
func TestEventLinesFollowTheirSchema(t *testing.T) {
	schema := printertest.StrictSchema(t, "../../docs/schemas/events.v1alpha1.json")
	var named, seen []string
	for _, branch := range schema.Properties["type"].OneOf {
		named = append(named, (*branch.Const).(string))
	}
	for _, e := range sampleRun() {
		if e.Type == EventFailed {
			e.Differences = &facts.Differences{ReadyRevision: 1, NotChecked: []string{"a"}, Items: []facts.Difference{
				{Type: facts.InTemplate, Action: facts.Changed, Path: "a", Before: "b", After: "c", Revision: 2, InMessage: true},
				{Type: facts.InSetting, Action: facts.Written, Kind: "Secret", Name: "a", Keys: []string{"b"}, Author: "c", Time: e.Time},
			}}
		}
		var out bytes.Buffer
		require.NoError(t, NewEventLines(&out).Print(e))
		require.Equal(t, 1, bytes.Count(out.Bytes(), []byte("\n")), "each event has one line")
		value, err := jsonschema.UnmarshalJSON(&out)
		require.NoError(t, err)
		require.NoError(t, schema.Validate(value), e.Type)
		if !slices.Contains(seen, e.Type) {
			seen = append(seen, e.Type)
		}

		value.(map[string]any)["surprise"] = true
		require.Error(t, schema.Validate(value), "the schema refuses unknown fields")
	}
	require.ElementsMatch(t, named, seen, "the sample has all types")
}

func TestEventLinesKeepTexts(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, NewEventLines(&out).Print(waitingFor("a", "<b> & \"c\"\nd")))
	require.Contains(t, out.String(), `<b> & \"c\"\nd`)
	var back Event
	require.NoError(t, json.Unmarshal(out.Bytes(), &back))
	require.Equal(t, "<b> & \"c\"\nd", back.Reason)
}
