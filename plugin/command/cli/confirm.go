package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// ErrQuestionInterrupted reports a signal while the run waits for an answer.
var ErrQuestionInterrupted = Exit(ExitInterrupted, host.Unwritten(errors.New("interrupted")))

// Confirm asks the user before a write. If there is no terminal and yes isn't set, it
// refuses.
func (e *Env) Confirm(ctx context.Context, yes bool, question, contextName string) error {
	if yes {
		return nil
	}
	answer, err := e.Prompt(ctx, fmt.Sprintf("%s in context %q? [y/N] ", question, contextName))
	if err != nil {
		return err
	}
	return CheckAnswer(answer)
}

// CanAsk reports whether there is a terminal for a question.
func (e *Env) CanAsk() bool {
	_, done, err := e.AnswerSource()
	if err == nil {
		done()
	}
	return err == nil
}

// Prompt prints a text and returns the answer.
func (e *Env) Prompt(ctx context.Context, text string) (string, error) {
	in, done, err := e.AnswerSource()
	if err != nil {
		return "", err
	}
	defer done()
	question := strings.TrimRight(text, " ") // wrapping would drop the blank before the answer
	fmt.Fprint(e.ErrOut, e.FitMessage(printers.Message(question)), text[len(question):])
	return ReadAnswer(ctx, in)
}

// ReadAnswer reads one line, in lower case. Reading from a terminal can't be cancelled, so the
// goroutine remains after an interrupt. The process exits soon afterwards.
func ReadAnswer(ctx context.Context, in io.Reader) (string, error) {
	type reply struct {
		text string
		err  error
	}
	replies := make(chan reply, 1)
	go func() {
		text, err := bufio.NewReader(in).ReadString('\n')
		replies <- reply{text, err}
	}()
	select {
	case <-ctx.Done():
		return "", ErrQuestionInterrupted
	case r := <-replies:
		if r.err != nil && r.text == "" {
			return "", Exit(ExitRefused, host.Unwritten(errors.New("no answer")))
		}
		return strings.ToLower(strings.TrimSpace(r.text)), nil
	}
}

// CheckAnswer returns an error unless the answer is yes.
func CheckAnswer(answer string) error {
	switch answer {
	case "y", "yes":
		return nil
	default:
		return Exit(ExitRefused, host.Unwritten(errors.New("not confirmed")))
	}
}

// AnswerSource returns the file from which to read an answer. It is standard input if that is
// a terminal. Otherwise it is the terminal of the process, because manifests may be
// piped to standard input.
func (e *Env) AnswerSource() (*os.File, func(), error) {
	f, ok := e.In.(*os.File)
	if ok && IsTerminal(f) {
		return f, func() {}, nil
	}
	if IsTerminal(e.ErrOut) {
		name := "/dev/tty"
		if runtime.GOOS == "windows" {
			name = "CONIN$"
		}
		if tty, err := os.Open(name); err == nil {
			return tty, func() { closeSoon(tty) }, nil
		}
	}
	return nil, nil, Exit(ExitRefused, host.Unwritten(errors.New("can't ask for confirmation without a terminal: use --yes")))
}

// closeSoon closes a terminal without waiting, because the close may block as long as a
// read.
func closeSoon(f *os.File) { go func() { _ = f.Close() }() }
