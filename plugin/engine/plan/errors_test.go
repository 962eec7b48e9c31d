package plan

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPlanRefusesToBeMarshalled(t *testing.T) {
	_, err := json.Marshal(&Plan{})
	require.ErrorIs(t, err, ErrUnmarshalable)
	_, err = json.Marshal(&Object{})
	require.ErrorIs(t, err, ErrUnmarshalable)
}
