package command

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

var errQuestionInterrupted = exit(ExitInterrupted, errors.New("interrupted: nothing was written"))

// confirm asks the user before a write. If there is no terminal and yes isn't set, it
// refuses.
func (e *Env) confirm(ctx context.Context, yes bool, question, contextName string) error {
	if yes {
		return nil
	}
	answer, err := e.ask(ctx, question, contextName, "")
	if err != nil {
		return err
	}
	return checkAnswer(answer)
}

// ask prints a question and returns the answer. more lists answers other than yes and no.
func (e *Env) ask(ctx context.Context, question, contextName, more string) (string, error) {
	in, done, err := e.answerSource()
	if err != nil {
		return "", err
	}
	defer done()
	fmt.Fprintf(e.ErrOut, "%s in context %q? [y/N] %s", question, contextName, more)
	return readAnswer(ctx, in)
}

// readAnswer reads one line, in lower case. Reading from a terminal can't be cancelled, so the
// goroutine remains after an interrupt. The process exits soon afterwards.
func readAnswer(ctx context.Context, in io.Reader) (string, error) {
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
		return "", errQuestionInterrupted
	case r := <-replies:
		if r.err != nil && r.text == "" {
			return "", exit(ExitRefused, errors.New("no answer: nothing was written"))
		}
		return strings.ToLower(strings.TrimSpace(r.text)), nil
	}
}

func checkAnswer(answer string) error {
	switch answer {
	case "y", "yes":
		return nil
	default:
		return exit(ExitRefused, errors.New("not confirmed: nothing was written"))
	}
}

// answerSource returns the file from which to read an answer. It is standard input if that is
// a terminal. Otherwise it is the terminal of the process, because manifests may be
// piped to standard input.
func (e *Env) answerSource() (*os.File, func(), error) {
	if f, ok := e.In.(*os.File); ok && isTerminal(f) {
		return f, func() {}, nil
	}
	if isTerminal(e.ErrOut) {
		if tty, err := os.Open("/dev/tty"); err == nil {
			return tty, func() { closeSoon(tty) }, nil
		}
	}
	return nil, nil, exit(ExitRefused, errors.New("can't ask for confirmation without a terminal: use --yes; nothing was written"))
}

// closeSoon closes a terminal without waiting, because the close may block as long as a
// read.
func closeSoon(f *os.File) { go func() { _ = f.Close() }() }
