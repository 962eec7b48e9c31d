package cli

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestConfirmationReadsAnswer(t *testing.T) {
	tests := map[string]struct {
		answer string
		want   string
	}{
		"y":                 {"y\n", ""},
		"yes in upper case": {"YES\n", ""},
		"no line break":     {"y", ""},
		"n":                 {"n\n", "nothing was written: not confirmed"},
		"only Enter":        {"\n", "nothing was written: not confirmed"},
		"end of file":       {"", "nothing was written: no answer"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			err := confirmed(t.Context(), strings.NewReader(tc.answer))
			if tc.want == "" {
				require.NoError(t, err)
				return
			}
			require.EqualError(t, err, tc.want)
			code, _ := ExitCode(t.Context(), err)
			require.Equal(t, ExitRefused, code)
		})
	}
}

func TestConfirmationStopsOnInterrupt(t *testing.T) {
	in, unanswered := io.Pipe() // a reader that blocks like a terminal
	defer func() { _ = unanswered.Close() }()
	ctx, cancel := context.WithCancelCause(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- confirmed(ctx, in) }()
	cancel(errInterrupted)
	select {
	case err := <-ended:
		code, message := ExitCode(ctx, err)
		require.Equal(t, ExitInterrupted, code)
		require.Equal(t, "nothing was written: interrupted", message)
	case <-time.After(time.Minute):
		t.Fatal("the question still waits for an answer")
	}
}

func confirmed(ctx context.Context, in io.Reader) error {
	answer, err := ReadAnswer(ctx, in)
	if err != nil {
		return err
	}
	return CheckAnswer(answer)
}
