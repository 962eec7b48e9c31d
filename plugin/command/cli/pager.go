package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

var commandWord = regexp.MustCompile(`"[^"]*"|\S+`)

// Page returns the writer for a long text. It starts the pager command. Without one,
// it returns the stream. The caller passes the result of writing to wait. wait returns when
// the pager has ended. If the user quits the pager early, that isn't an error.
func (e *Env) Page(
	ctx context.Context, stream io.Writer, command string,
) (out io.Writer, wait func(error) error, err error) {
	if command == "" {
		return stream, func(err error) error { return err }, nil
	}
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	words := commandWord.FindAllString(command, -1)
	if cmd.Err != nil && len(words) > 0 { // Windows has no sh
		for i := range words {
			words[i] = strings.Trim(words[i], `"`)
		}
		cmd = exec.CommandContext(ctx, words[0], words[1:]...)
	}
	cmd.Stdout = stream
	cmd.Stderr = e.ErrOut
	if e.Getenv("LESS") == "" {
		cmd.Env = append(os.Environ(), "LESS=FRX")
	}
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, nil, fmt.Errorf("start the pager: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, nil, fmt.Errorf("start the pager %q: %w", command, err)
	}
	return in, func(writeErr error) error {
		closeErr := in.Close()
		if err := cmd.Wait(); err != nil {
			return fmt.Errorf("pager %q: %w", command, err)
		}
		return printers.IgnoreClosed(errors.Join(writeErr, closeErr))
	}, nil
}

// PagerCommand returns the command of the pager, or "" if no pager is used.
func (e *Env) PagerCommand(stream io.Writer, mode, fallback string) string {
	if mode == "never" || !IsTerminal(stream) {
		return ""
	}
	for _, name := range []string{"TAZUNA_PAGER", "PAGER"} {
		value := e.Getenv(name)
		if value != "" {
			if strings.TrimSpace(value) == "cat" {
				return ""
			}
			return value
		}
	}
	return fallback
}

// InstalledPager returns the pager for users who ask for one and haven't configured any.
func InstalledPager() string {
	if _, err := exec.LookPath("less"); err != nil {
		return ""
	}
	return "less"
}
