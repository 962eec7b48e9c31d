package write

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
)

func TestUndoOnlyGetsTheFlagsThatItKeeps(t *testing.T) {
	o := NewOptions("apply")
	cmd := &cobra.Command{}
	o.AddApplyFlags(cmd)
	kept := "--force-conflicts --recreate --prune-protected --field-manager ci --validate warn --timeout 1m --logs=false"
	dropped := "--prune --max-prune 1 --fail-fast --fail-on warning --always-write --change-namespace --remove-added"
	require.NoError(t, cmd.ParseFlags(strings.Fields(kept+" "+dropped)))
	require.NoError(t, o.Complete())

	wanted := run.Choices{Plan: planner.ManifestPolicy(), Apply: apply.DefaultPolicy(true)}
	wanted.Plan.ForceConflicts = true
	wanted.Plan.Recreate = true
	wanted.Plan.PruneProtected = true
	wanted.Plan.FieldManager = "ci"
	wanted.Plan.IgnoreSchema = true
	wanted.Apply.FieldManager = "ci"
	wanted.Apply.Validation = "Warn"
	wanted.Apply.ObjectTimeout = time.Minute
	wanted.Apply.CollectLogs = false
	wanted.Apply.Guards = append(wanted.Apply.Guards, prune.TakenOver{Manager: "ci"})
	assert.Equal(t, wanted, o.Run.Undo)
}

func TestUndoInCIOnlyQuotesTheErrorOfALog(t *testing.T) {
	env := &cli.Env{Getenv: func(name string) string { return map[string]string{"CI": "true"}[name] }}
	for line, omitsTail := range map[string]bool{"--atomic": true, "--atomic --logs": false} {
		o := NewOptions("apply")
		cmd := &cobra.Command{}
		o.AddApplyFlags(cmd)
		require.NoError(t, cmd.ParseFlags(strings.Fields(line)))
		require.NoError(t, o.Complete())
		o.chooseLogs(env)
		assert.Equal(t, omitsTail, o.Run.Undo.Apply.OmitsLogTail, line)
	}
}
