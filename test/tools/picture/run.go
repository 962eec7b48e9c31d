package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"time"

	"github.com/creack/pty"
)

const timeout = 5 * time.Minute

// session is one command on a terminal. See the flags for its fields.
type session struct {
	command             []string
	columns, rows, code int
	during              *regexp.Regexp
	keys                string
}

// run returns the screen that matches s.during, or nil without a pattern, and the last screen.
func (s session) run() (during, last *terminal, err error) {
	if len(s.command) == 0 {
		return nil, nil, errors.New("wanted a command after the flags")
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, s.command[0], s.command[1:]...)
	cmd.Env = append(os.Environ(), "TERM=xterm", "CI=false")
	tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: uint16(s.rows), Cols: uint16(s.columns)})
	if err != nil {
		return nil, nil, err
	}
	defer tty.Close()
	var output []byte
	for buffer := make([]byte, 1<<16); ; {
		n, err := tty.Read(buffer)
		if output = append(output, buffer[:n]...); err != nil { // the command has closed the terminal
			break
		}
		if s.during == nil || during != nil {
			continue
		}
		if t, err := play(string(output), s.columns, s.rows); err == nil && s.during.MatchString(t.text()) {
			if _, err := tty.WriteString(s.keys); err != nil {
				return nil, nil, err
			}
			during = t
		}
	}
	ended := cmd.Wait()
	switch last, err = play(string(output), s.columns, s.rows); {
	case err != nil:
	case cmd.ProcessState.ExitCode() != s.code:
		err = errors.Join(fmt.Errorf("%s: wanted exit code %d, found %d:\n%s", s.command, s.code, cmd.ProcessState.ExitCode(), last.text()), ended)
	case s.during != nil && during == nil:
		err = fmt.Errorf("%s: no screen matched %q:\n%s", s.command, s.during, last.text())
	}
	return during, last, err
}
