package images

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestRecordOnlyApplyNamesItsOverridesWithoutTheHistory(t *testing.T) {
	for operation, isKnown := range map[string]bool{"apply": true, "state rebuild": false} {
		last := state.Run{Operation: operation, Result: state.ResultDone, Origin: state.Origin{RecordOnly: true}}
		found := describeRecord(&state.Record{Exists: true, LastRun: last}, errors.New("forbidden"))
		assert.Equal(t, isKnown, found.ReadErr == nil, operation)
	}
}
