package command

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
)

// savedWith writes a saved plan with the given flags.
func savedWith(t *testing.T, flags map[string][]string) string {
	t.Helper()
	f, err := saved.Make(plan.NewReview(&plan.Plan{}), saved.Digester{}, saved.About{Created: time.Unix(0, 0), Flags: flags})
	require.NoError(t, err)
	path := t.TempDir() + "/plan.json"
	require.NoError(t, saved.Write(path, f))
	return path
}

func TestSavedPlanGivesValidateItsDefault(t *testing.T) {
	path := savedWith(t, map[string][]string{"validate": {"warn"}})
	for args, wanted := range map[string]string{"": "warn", "--validate=ignore": "ignore"} {
		o := write.NewOptions("apply")
		cmd := &cobra.Command{}
		o.AddApplyFlags(cmd)
		require.NoError(t, cmd.ParseFlags(strings.Fields(args)))
		_, err := readPlan(cmd, path)
		require.NoError(t, err)
		assert.Equal(t, wanted, o.Run.Source.Validate)
		assert.Equal(t, []string{wanted}, listFlagsToSave(cmd)["validate"])
	}
}

func TestSavedPlanRestoresFlags(t *testing.T) {
	for name, c := range map[string]struct {
		saved map[string][]string
		args  []string
		fails string
	}{
		"all flags":                            {map[string][]string{"filename": {"a", "b"}, "prune": {"true"}, "manifest": {"m"}}, nil, ""},
		"the same flags again":                 {map[string][]string{"filename": {"a", "b"}, "prune": {"true"}, "manifest": {"m"}}, []string{"--prune", "-f", "a,b"}, ""},
		"another value":                        {map[string][]string{"manifest": {"m"}}, []string{"--manifest", "n"}, `--manifest is set to ["n"], but the plan was saved with ["m"]`},
		"an additional value":                  {map[string][]string{"manifest": {"m"}}, []string{"--prune"}, "the plan was saved without --prune"},
		"a flag that doesn't belong to a plan": {map[string][]string{"yes": {"true"}}, nil, "flag yes isn't allowed in a saved plan"},
		"an invalid value":                     {map[string][]string{"prune": {"perhaps"}}, nil, "flag prune"},
	} {
		t.Run(name, func(t *testing.T) {
			o := write.NewOptions("apply")
			cmd := &cobra.Command{}
			o.AddApplyFlags(cmd)
			require.NoError(t, cmd.ParseFlags(c.args))
			_, err := readPlan(cmd, savedWith(t, c.saved))
			if c.fails != "" {
				require.ErrorContains(t, err, c.fails)
				return
			}
			require.NoError(t, err)
			assert.Equal(t, []string{"a", "b"}, o.Run.Source.Files)
			assert.Equal(t, []string{"m"}, o.Run.Source.Manifests)
			assert.True(t, o.Run.Plan.Prune)
			assert.False(t, o.Run.Agreed)
			assert.Equal(t, c.saved, listFlagsToSave(cmd), "the flags are the same after another save")
		})
	}
}
