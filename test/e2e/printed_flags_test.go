package e2e

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/assert"
)

var (
	// offlineStep matches a printed command that needs no cluster.
	offlineStep = regexp.MustCompile(`^helm (repo|dependency|registry) | packages (lint|render --bundle|hooks run --bundle) | --help`)
	// applicationTip matches a line that quotes the status of an Application. Its controller knows no context.
	applicationTip = regexp.MustCompile(`(?m)^\s*"?tip"?: .*$`)
)

// checkClusterFlags checks that each printed command repeats --context and --kubeconfig, if the step has them.
func checkClusterFlags(step, output string) error {
	output = applicationTip.ReplaceAllString(ansi.Strip(output), "")
	for _, name := range []string{"context", "kubeconfig"} {
		flag := regexp.MustCompile(` --(kube-)?` + name + `[ =]`)
		if !flag.MatchString(step) {
			continue
		}
		for _, match := range printedStep.FindAllStringSubmatch(output, -1) {
			line := cmp.Or(match[1:]...)
			isCut := strings.Count(line, "'")%2 == 1 // at an escaped quote of JSON
			needsFlag := !isCut && !offlineStep.MatchString(line) && len(strings.Fields(line)) > 2
			if needsFlag && !flag.MatchString(line) {
				return fmt.Errorf("the printed command %q lacks --%s", line, name)
			}
		}
	}
	return nil
}

func TestHarnessRefusesACommandForAnotherCluster(t *testing.T) {
	const step = "> tazuna apply --context prod\n[stderr]\n"
	assert.NoError(t, checkLog(step+"Next: kubectl tazuna rollback web --context prod\nrun: helm history web --kube-context prod\n"))
	assert.NoError(t, checkLog("> tazuna apply\n[stderr]\nNext: kubectl tazuna rollback web\n"))
	for _, output := range []string{
		"Next: kubectl tazuna rollback web\n",
		"delete them:\n  kubectl delete secret -l owner=tazuna\n",
		"add the output of: helm get values web\n",
		"suspend Flux: flux suspend helmrelease web\n",
	} {
		assert.Error(t, checkLog(step+output), output)
	}
}
