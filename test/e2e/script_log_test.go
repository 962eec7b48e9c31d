package e2e

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
)

// checkedTest checks the complete log of each script. Only that has the output of testscript's own exec and wait.
type checkedTest struct{ *testing.T }

// Verbose keeps the output of successful steps in the log.
func (checkedTest) Verbose() bool { return true }

func (c checkedTest) Run(name string, script func(testscript.T)) {
	c.T.Run(name, func(t *testing.T) { script(checkedTest{t}) })
}

// Log is called when a script ends. Without -v, it prints the steps since the last comment.
func (c checkedTest) Log(args ...any) {
	log := fmt.Sprint(args...)
	assert.NoError(c.T, checkLog(log))
	comments := timedComment.FindAllStringIndex(log, -1)
	if !testing.Verbose() && len(comments) > 0 {
		log = log[comments[len(comments)-1][0]:]
	}
	c.T.Log(log)
}

var (
	timedComment = regexp.MustCompile(`(?m)^#.* \(\d+\.\d+s\)$`)
	stepStart    = regexp.MustCompile(`(?m)^(?:>|\[background\]) `)
	streamStart  = regexp.MustCompile(`(?m)^\[std(?:out|err)\]$`)
	// singleRun matches a step that runs the plugin once. A shell or a loop may run it several times.
	singleRun = regexp.MustCompile(`^(?:\[\S+\] |! |exec |on-terminal ')*(?:(?:kubectl[ -])?tazuna|apply-twice) [^;&|]*$`)
)

// checkLog checks the next steps in all output, and the remarks of each run of the plugin.
func checkLog(log string) error {
	log = timedComment.ReplaceAllString(log, "")
	log = strings.NewReplacer("$WORK", "/dir", "\r\n", "\n").Replace(log)
	var failures []error
	for _, step := range stepStart.Split(log, -1) {
		command, output, _ := strings.Cut(step, "\n")
		err := checkNextSteps(output)
		if singleRun.MatchString(command) {
			err = errors.Join(err, checkClusterFlags(command, output))
		}
		if strings.Contains(command, "--environments") { // standard output has a report for each environment
			_, output, _ = strings.Cut(output, "[stderr]")
		}
		if singleRun.MatchString(command) {
			for _, stream := range streamStart.Split(output, -1) {
				err = errors.Join(err, checkRepeatedRemarks(stream))
			}
		}
		if err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", command, err))
		}
	}
	return errors.Join(failures...)
}

func TestHarnessChecksEveryStepOfTheLog(t *testing.T) {
	const twice = "\n[stderr]\nnote: a\nnote: a\n"
	assert.NoError(t, checkLog("> exec sh two-runs.sh"+twice+"> stderr 'Next: kubectl tazuna .*'\n"))
	for _, log := range []string{
		"> exec sh a.sh\n[stdout]\nNext: kubectl tazuna rolback web\n",
		"> ! exec kubectl-tazuna apply" + twice,
		"> on-terminal 'kubectl tazuna diff'" + twice,
		"> wait\n[background] kubectl-tazuna apply: exit status 1" + twice,
	} {
		assert.Error(t, checkLog(log), log)
	}
}
