package e2e

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/creack/pty"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

const maxTerminalTime = 3 * time.Minute

// newTerminalCommand returns a shell command that is killed with all its children when ctx ends. Closing their
// terminal isn't enough, since under nohup they ignore its signal. Package pty makes the shell a group leader.
func newTerminalCommand(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Cancel = func() error {
		kill := "kill -s KILL -- -" + strconv.Itoa(cmd.Process.Pid) // Windows, where this must compile, has no syscall.Kill
		return exec.CommandContext(context.WithoutCancel(ctx), "sh", "-c", kill).Run()
	}
	return cmd
}

func TestHarnessKillsTheChildrenOnATerminal(t *testing.T) {
	fixture.SkipWithoutProgram(t, "sh")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cmd := newTerminalCommand(ctx, "trap '' HUP; (echo started; sleep 20; echo survived) & wait")
	tty, err := pty.Start(cmd)
	if errors.Is(err, pty.ErrUnsupported) {
		t.Skip("needs a terminal")
	}
	require.NoError(t, err)
	defer tty.Close()
	output := bufio.NewReader(tty)
	_, err = output.ReadString('\n')
	require.NoError(t, err)

	cancel()
	rest, _ := io.ReadAll(output) // Linux reports the end of the output as an error
	assert.NotContains(t, string(rest), "survived")
	assert.Error(t, cmd.Wait())
}

// terminal runs a shell command on a terminal, and plays a dialogue with it.
func terminal(ts *testscript.TestScript, _ bool, args []string) {
	ctx, cancel := context.WithTimeout(context.Background(), maxTerminalTime)
	defer cancel()
	cmd := newTerminalCommand(ctx, args[1])
	cmd.Dir, cmd.Env = ts.MkAbs("."), []string{"TERM=xterm"}
	for _, name := range []string{"PATH", "HOME", "KUBECONFIG", "ID", "NS", "TAZUNA_TEST_LIMITS"} {
		cmd.Env = append(cmd.Env, name+"="+ts.Getenv(name))
	}
	tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 30, Cols: 100})
	ts.Check(err)
	isComplete := false
	defer func() {
		if !isComplete { // the command may still wait for keys
			cancel()
		}
		_, _ = tty.Close(), cmd.Wait() // the dialogue checks the result
	}()
	output, seen := "", 0
	for line := range strings.Lines(ts.ReadFile(args[0])) {
		switch verb, text, _ := strings.Cut(strings.TrimSpace(line), " "); verb {
		case "type":
			keys, err := strconv.Unquote(text)
			ts.Check(err)
			_, err = tty.WriteString(keys)
			ts.Check(err)
		case "run":
			ts.Check(ts.Exec("sh", "-c", text))
		case "resize":
			columns, err := strconv.ParseUint(text, 10, 16)
			ts.Check(err)
			ts.Check(pty.Setsize(tty, &pty.Winsize{Rows: 30, Cols: uint16(columns)}))
		case "see":
			pattern := regexp.MustCompile(text)
			for buffer := make([]byte, 4096); !pattern.MatchString(ansi.Strip(output)[seen:]); {
				n, err := tty.Read(buffer)
				if output += string(buffer[:n]); err != nil {
					ts.Fatalf("the terminal didn't show %q:\n%s", text, ansi.Strip(output))
				}
			}
			seen += pattern.FindStringIndex(ansi.Strip(output)[seen:])[1]
		default:
			ts.Fatalf("unknown step %q", line)
		}
	}
	isComplete = true
	_, err = ts.Stdout().Write([]byte(output))
	ts.Check(err)
}

// cmdOnTerminal runs a shell command on a terminal until it ends, with the variables of the script.
func cmdOnTerminal(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: [!] on-terminal COMMAND")
	}
	run := of(ts)
	ctx, cancel := context.WithTimeout(context.Background(), maxTerminalTime)
	defer cancel()
	cmd := newTerminalCommand(ctx, args[0])
	cmd.Dir = ts.MkAbs(".")
	for _, name := range run.again.variables {
		cmd.Env = append(cmd.Env, name+"="+ts.Getenv(name))
	}
	tty, err := pty.Start(cmd)
	ts.Check(err)
	defer tty.Close()
	var output strings.Builder
	_, _ = io.Copy(io.MultiWriter(ts.Stdout(), &output), tty) // Linux reports the end of the output as an error
	err = cmd.Wait()
	ts.Check(ctx.Err())
	run.checkExit(ts, neg, args[0], err)
	ts.Check(checkWarnings(strings.Fields(args[0]), run.code, output.String(), ""))
}
