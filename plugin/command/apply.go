package command

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
)

func newApply(env *Env) *cobra.Command {
	o := newWriteOptions("apply")
	var planFile string
	cmd := &cobra.Command{
		Use:   "apply [-f FILE|DIR|-] [-k DIR]",
		Short: "Apply manifests: show the diff, ask, apply what was shown, record it",
		Long: `Shows what would change, asks, and applies exactly that with server-side apply.
What others changed since the last apply is put back; a field that another
manager owns with another value is a conflict: the object is refused and shown.
What was applied is recorded in the cluster.

With --plan it applies what "plan --save" saved, with the same flags, and refuses if
files or cluster changed since in anything that the plan shows.

Exit codes: 0 done or nothing to do, 1 something failed, 3 something was refused.`,
		Example: fmt.Sprintf(`  # the tazuna.yaml of this directory
  %[1]s apply

  # plain files under the record "web", from CI
  %[1]s apply -f manifests/ --manifest web --yes

  # exactly what another job showed
  %[1]s plan --save plan.json
  %[1]s apply --plan plan.json --yes`, env.Name),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if planFile != "" {
				if o.run.Plan.WriteUnchanged {
					return errors.New("--plan does what was saved: it can't be used with --always-write")
				}
				var err error
				if o.run.Saved, err = readPlan(cmd, planFile); err != nil {
					return err
				}
			}
			return o.apply(cmd.Context(), env)
		},
	}
	o.addApplyFlags(cmd)
	cmd.Flags().StringVar(&planFile, "plan", "", "Apply this plan, which plan --save wrote, and nothing else")
	return cmd
}

// addApplyFlags adds the flags that apply and state sync have in common.
func (o *writeOptions) addApplyFlags(cmd *cobra.Command) {
	addSourceFlags(cmd, o.run.Source)
	o.view.addFlags(cmd)
	addPlanFlags(cmd, &o.run.Plan)
	o.addFlags(cmd)
	o.addSelectFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&o.dryRun, "dry-run", "none", "none, client (only show the diff), or server (also ask the server about new objects)")
	f.BoolVar(&o.wait, "wait", true, "Wait until what was applied is ready")
	f.BoolVar(&o.run.Apply.Replan, "replan", false, "Go on with the new plan where an object changed since the diff")
	addValidateFlag(cmd, o.run.Source)
	f.StringVar(&o.maxPrune, "max-prune", "", "Refuse to delete more objects than this number or percentage (10, 20%)")
	f.BoolVar(&o.run.ChangeNamespace, "change-namespace", false, "Let --prune move objects without a namespace to that of -n: delete them where the record has them")
	f.BoolVar(&o.run.Atomic, "atomic", false, "All or nothing: refuse a plan that can't be done in whole, and take a run back that failed")
	f.BoolVar(&o.run.Plan.WriteUnchanged, "always-write", false, "Write objects that are as wanted too, as the original tool does with each apply")
	f.Bool("sync", false, "Accepted for old scripts: apply always works by differences")
	hideFlags(cmd, "sync")
}
