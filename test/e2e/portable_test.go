package e2e

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// TestMain puts programs on the PATH. Unlike the commands of scripts, a shell can run them.
func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){
		"fake-gh":    newProgram(fakeGH),
		"sample":     newProgram(printSample),
		"sha256-hex": newProgram(printHashes),
		"time-limit": newProgram(runWithTimeLimit),
		"while-held": newProgram(runWhileHeld),
	})
}

func newProgram(run func(args []string) error) func() {
	return func() {
		code, err := exitCode(run(os.Args[1:]))
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
		os.Exit(code)
	}
}

func printHashes(files []string) error {
	if len(files) == 0 {
		content, err := io.ReadAll(os.Stdin)
		if err != nil {
			return err
		}
		fmt.Fprintf(os.Stdout, "%x\n", sha256.Sum256(content))
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		fmt.Fprintf(os.Stdout, "%x\n", sha256.Sum256(content))
	}
	return nil
}

func runWithTimeLimit(args []string) error {
	if len(args) < 2 {
		return errors.New("usage: time-limit DURATION PROGRAM [ARG...]")
	}
	limit, err := time.ParseDuration(args[0])
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	command := exec.CommandContext(ctx, args[1], args[2:]...)
	command.Stdin = os.Stdin
	command.Stdout = os.Stdout
	command.Stderr = os.Stderr
	err = command.Run()
	if ctx.Err() != nil {
		return fmt.Errorf("%s didn't end within %s", args[1], limit)
	}
	return err
}

func printSample(args []string) error {
	if len(args) < 2 {
		return errors.New("usage: sample N CASE [CASE...]")
	}
	n, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stdout, strings.Join(fixture.Sample(n, args[1:]...), " "))
	return nil
}

// maxWaitForHold limits the wait for a request that a failed run never sends.
const maxWaitForHold = 2 * time.Minute

func runWhileHeld(args []string) error {
	if len(args) < 2 {
		return errors.New("usage: while-held FILE PROGRAM [ARG...]")
	}
	file := args[0]
	for begun := time.Now(); time.Since(begun) < maxWaitForHold; time.Sleep(waitPause) {
		if _, err := os.Stat(file); err == nil {
			runErr := runWithTimeLimit(slices.Concat([]string{maxWaitForHold.String()}, args[1:]))
			return errors.Join(runErr, os.Remove(file))
		}
	}
	return fmt.Errorf("no request was held within %s", maxWaitForHold)
}

func cmdReplace(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: replace REGEXP TEXT FILE...")
	}
	for _, file := range args[2:] {
		edited, err := replaceMatches(ts.ReadFile(file), args[0], args[1])
		if err != nil {
			ts.Fatalf("%s: %v", file, err)
		}
		ts.Check(os.WriteFile(ts.MkAbs(file), []byte(edited), 0o600))
	}
}

// replaceMatches fails if nothing changes, since the script would then test the old input again.
func replaceMatches(content, expression, text string) (string, error) {
	pattern, err := regexp.Compile("(?m)" + expression)
	if err != nil {
		return "", err
	}
	edited := pattern.ReplaceAllLiteralString(content, text)
	if edited == content {
		return "", fmt.Errorf("replacing %q with %q changes nothing", expression, text)
	}
	return edited, nil
}

func cmdMode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: mode OCTAL FILE")
	}
	info, err := os.Stat(ts.MkAbs(args[1]))
	ts.Check(err)
	got := fmt.Sprintf("%03o", info.Mode().Perm())
	if got != args[0] {
		ts.Fatalf("%s has the mode %s, wanted %s", args[1], got, args[0])
	}
}

func TestReplaceMatches(t *testing.T) {
	const content = "a: one one\nb: one\n"
	for _, c := range []struct{ expression, text, want string }{
		{"one", "two", "a: two two\nb: two\n"},
		{"(one)$", "$1", "a: one $1\nb: $1\n"},
		{`^b.*\n`, "", "a: one one\n"},
	} {
		got, err := replaceMatches(content, c.expression, c.text)
		require.NoError(t, err)
		assert.Equal(t, c.want, got)
	}
	for _, expression := range []string{"missing", "one", "("} {
		_, err := replaceMatches(content, expression, "one")
		require.Error(t, err, expression)
	}
}

func TestTimeLimitEndsAProgram(t *testing.T) {
	err := runWithTimeLimit([]string{"50ms", "sleep", "60"})
	assert.EqualError(t, err, "sleep didn't end within 50ms")
}
