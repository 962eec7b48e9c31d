package e2e

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

var (
	// printedCommand matches a command in quotes, or one that follows a colon and ends its line.
	printedCommand = regexp.MustCompile("`kubectl[ -]tazuna ([^`\n]+)`" +
		`|"kubectl[ -]tazuna ([^"\\\n]+)\\?"` +
		`|(?m:^[^"\n]*(?:: +|=true )kubectl[ -]tazuna ([^\r\n]+))`)
	restOfProject = regexp.MustCompile(`To apply only .*`)
	shellWord     = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+`)
	quotedPart    = regexp.MustCompile(`'([^']*)'|"([^"]*)"|\\(.)`)
	// commandTreeLock guards the globals of cobra.
	commandTreeLock sync.Mutex
)

func newCommandTree() *cobra.Command {
	commandTreeLock.Lock()
	defer commandTreeLock.Unlock()
	return command.NewRoot(cli.SystemEnv("dev", nil))
}

// checkNextSteps parses each command in an output with the real command line.
func checkNextSteps(output string) error {
	if !strings.Contains(output, "tazuna ") {
		return nil
	}
	output = restOfProject.ReplaceAllString(output, "$0 -f tazuna.yaml") // the test doesn't stand beside that file
	output = strings.ReplaceAll(output, " && kubectl", "\nand: kubectl")
	for _, match := range printedCommand.FindAllStringSubmatch(ansi.Strip(output), -1) {
		line := cmp.Or(match[1:]...)
		if err := parseCommand(line); err != nil {
			return fmt.Errorf("the printed command %q is invalid: %w", line, err)
		}
	}
	return nil
}

func splitWords(line string) (words []string) {
	for _, word := range shellWord.FindAllString(line, -1) {
		words = append(words, quotedPart.ReplaceAllString(word, "$1$2$3"))
	}
	return words
}

func parseCommand(line string) error {
	if strings.ContainsAny(quotedPart.ReplaceAllString(line, ""), `'"{}()<>|&;*$`) {
		return errors.New("it lacks quotes for the shell")
	}
	cmd, rest, err := newCommandTree().Find(splitWords(line))
	if err != nil {
		return err
	}
	if slices.Contains(rest, "--help") || slices.Contains(rest, "--help-all") {
		return nil
	}
	if err := cmd.ParseFlags(rest); err != nil {
		return err
	}
	if cmd.Flags().Changed("manifest") {
		return errors.New("it should name the manifest as an argument")
	}
	return cmd.ValidateArgs(cmd.Flags().Args())
}

func TestHarnessRefusesInvalidNextSteps(t *testing.T) {
	assert.NoError(t, checkNextSteps(`Next: kubectl tazuna rollback web -n shop --context 'a b' --token "$TOKEN"`))
	for _, output := range []string{
		"Next: kubectl tazuna rolback web",
		"Next: kubectl-tazuna rollback --manifest web",
		"Next: kubectl tazuna history web --context a b",
		"Next: kubectl tazuna history web --context a;b",
		"or `kubectl tazuna state unlock web --filename x` removes it",
		`{"next": "kubectl tazuna state show"}`,
		"To delete them, run: TAZUNA_DESTROY_EXECUTABLE=true kubectl tazuna destroy web --to 1",
	} {
		assert.Error(t, checkNextSteps(output), output)
	}
}
