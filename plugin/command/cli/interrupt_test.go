package cli

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInterruptEndsPrintingAtOnce(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	var out strings.Builder
	resume, late := make(chan struct{}), make(chan error)
	err := PrintUntilCancelled(ctx, &out, func(w io.Writer) error {
		interrupt()
		<-resume // a long computation
		_, err := io.WriteString(w, "late")
		late <- err
		return err
	})
	require.ErrorIs(t, err, context.Canceled)
	close(resume)
	require.ErrorIs(t, <-late, context.Canceled)
	require.Empty(t, out.String())
}
