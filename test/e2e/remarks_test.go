package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/assert"
)

var (
	// remarkText matches a remark with its indented lines.
	remarkText = regexp.MustCompile(`(?m)^(?:\[\S+\] |# )?(?:Warning|note): .*(?:\n  .*)*`)
	// warningLine matches a remark or a first effect that is a warning.
	warningLine = regexp.MustCompile(`(?m)^(?:\[\S+\] |# )?(?:Warning: |Effects\n +! ).*`)
	// resultWarning matches the warnings about the result of a run, which no plan has.
	resultWarning  = regexp.MustCompile(`Warning: (?:still )?not ready: `)
	failsOnWarning = regexp.MustCompile(`--fail-on[ =](?:\S+,)?warning\b`)
)

// checkRepeatedRemarks refuses a remark that one run prints twice.
func checkRepeatedRemarks(output string) error {
	seen := map[string]bool{}
	for _, remark := range remarkText.FindAllString(ansi.Strip(output), -1) {
		if seen[remark] {
			return fmt.Errorf("a remark is printed twice: %s", remark)
		}
		seen[remark] = true
	}
	return nil
}

// checkWarnings refuses a warning in the plan of a run that has passed --fail-on warning.
func checkWarnings(args []string, code int, stdout, stderr string) error {
	onlyCompares := slices.Contains(args, "diff") || slices.Contains(args, "plan")
	hasPassed := code == 0 || (code == 1 && onlyCompares)
	if !hasPassed || !failsOnWarning.MatchString(strings.Join(args, " ")) {
		return nil
	}
	for _, line := range warningLine.FindAllString(ansi.Strip(stdout+"\n"+stderr), -1) {
		if !resultWarning.MatchString(line) {
			return fmt.Errorf("--fail-on warning has passed a warning: %s", line)
		}
	}
	return nil
}

func TestHarnessRefusesRepeatedRemarksAndPassedWarnings(t *testing.T) {
	guarded := []string{"diff", "--fail-on", "drift,warning"}
	assert.NoError(t, checkWarnings(guarded, 1, "Effects\n    a restarts\n", "note: a\nnote: b\n"))
	assert.NoError(t, checkWarnings(guarded, 3, "", "Warning: a\n"))
	assert.Error(t, checkRepeatedRemarks("note: a\nnote: b\nnote: a\n"))
	assert.Error(t, checkWarnings(guarded, 0, "", "Warning: a\n"))
	assert.Error(t, checkWarnings(guarded, 1, "Effects\n  ! a stops\n", ""))
}
