package planner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// Lost parts of a record are written again, even if all objects are unchanged.
func TestRepairRestoresLostPartsOfTheRecord(t *testing.T) {
	hash, err := mask.Hasher{Key: []byte("the old one")}.Content(fixture.Body(t, shopSecret+"\ndata: {k: b3Vycw==}"))
	require.NoError(t, err)
	tests := map[string]struct {
		key       []byte
		isKeyLost bool
		lost      bool
		want      string
	}{
		"nothing":                       {key: []byte("the old one")},
		"the bodies":                    {key: []byte("the old one"), lost: true, want: "the record's copy of the last apply is lost"},
		"the key":                       {isKeyLost: true, want: "the key for the record's Secret hashes is missing"},
		"no permission to read the key": {},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			o := object.Object{Body: fixture.Body(t, shopSecret+"\ndata: {k: b3Vycw==}")}
			p := Planner{Hasher: mask.Hasher{Key: tt.key, IsKeyLost: tt.isKeyLost}}
			w := &subject{recorded: true, planner: &p, Object: &plan.Object{Manifest: "m", Desired: o, Key: state.KeyOf("m", o), Op: plan.OpNone}}
			w.entry = state.Entry{Key: w.Key, ContentHash: hash}
			require.NoError(t, hashSubject(w))
			require.Equal(t, tt.want, findRepair(Input{Manifest: "m", Record: &state.Record{BodiesLost: tt.lost}}, []*subject{w}, &plan.Manifest{}).Reason)
		})
	}
}
