package cli

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
)

func TestExitCodeFollowsRunResult(t *testing.T) {
	why := errors.New("why")
	refused := &host.Error{Ending: host.Refused, Err: why}
	for name, c := range map[string]struct {
		err  error
		want int
	}{
		"success":                      {nil, ExitOK},
		"failure":                      {why, ExitFailed},
		"refusal":                      {fmt.Errorf("more: %w", refused), ExitRefused},
		"interrupt":                    {&host.Error{Ending: host.Interrupted, Err: why}, ExitInterrupted},
		"failure that wraps a refusal": {&host.Error{Ending: host.Failed, Err: refused}, ExitFailed},
		"refused comparison":           {&ExitError{Code: ExitDiffFailed, Err: refused}, ExitDiffFailed},
	} {
		code, _ := ExitCode(t.Context(), c.err)
		assert.Equal(t, c.want, code, name)
	}
}
