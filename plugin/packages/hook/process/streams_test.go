//go:build linux || darwin

package process

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/term"
)

func TestPipeKeepsOutputThatIsUnreadAtTheDeadline(t *testing.T) {
	read, write, err := os.Pipe()
	require.NoError(t, err)
	defer read.Close()
	defer write.Close() // stays open, as in a process that left the group
	_, err = write.WriteString("configVersion: v1\n")
	require.NoError(t, err)
	require.NoError(t, read.SetReadDeadline(time.Unix(1, 0)))

	var out bytes.Buffer
	require.NoError(t, (&pipe{read: read}).copyTo(&out))
	assert.Equal(t, "configVersion: v1\n", out.String())
}

func TestConsoleWithoutTerminalPassesInputAndOutput(t *testing.T) {
	read, write, err := os.Pipe()
	require.NoError(t, err)
	defer read.Close()
	_, err = write.WriteString("typed\n")
	require.NoError(t, err)
	write.Close()
	var out bytes.Buffer
	c := shell(t, `cat >&2`)
	c.Console = &Console{In: read, Out: &out}

	result, err := Run(t.Context(), c)
	require.NoError(t, err)
	assert.Equal(t, "typed\n", out.String())
	assert.Equal(t, "typed\n", string(result.Stderr.Bytes()))
}

func TestConsoleGivesTheProgramATerminalAndRestoresIt(t *testing.T) {
	keyboard, user, err := pty.Open()
	require.NoError(t, err)
	defer keyboard.Close()
	defer user.Close()
	require.NoError(t, pty.Setsize(user, &pty.Winsize{Rows: 24, Cols: 80}))
	before, err := term.GetState(int(user.Fd()))
	require.NoError(t, err)
	screen, out := io.Pipe()
	defer func() { assert.NoError(t, out.Close()) }()
	go func() {
		for lines := bufio.NewScanner(screen); lines.Scan(); {
			if lines.Text() == "24 80" {
				_, err := keyboard.WriteString("\x03")
				assert.NoError(t, err)
			}
		}
	}()
	c := shell(t, `trap 'echo interrupted; exit 4' INT; stty size </dev/tty; while :; do sleep 1; done`)
	c.Console = &Console{In: user, Out: out}
	c.TimeLimit = time.Minute

	result, err := Run(t.Context(), c)
	assert.Equal(t, &ExitError{Code: 4}, err)
	assert.Contains(t, string(result.Stdout.Bytes()), "interrupted")
	after, err := term.GetState(int(user.Fd()))
	require.NoError(t, err)
	assert.Equal(t, before, after)
}
