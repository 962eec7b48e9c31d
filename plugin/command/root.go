package command

import (
	"strings"

	"github.com/spf13/cobra"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // every kubeconfig that works with kubectl works here

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/packages"
	_ "github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/startup" // turns off the log of libraries
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// NewRoot creates the command tree. It does nothing else, because the command reference
// is generated from it too.
func NewRoot(env *cli.Env) *cobra.Command {
	root := &cobra.Command{
		Use:   "kubectl-tazuna",
		Short: "Diff, apply and track sets of manifests",
		Long: `Shows how a set of manifests would change a cluster, and what others changed
since the last apply. Applies exactly that diff, and records the installed
objects in the cluster.

Manual: ` + manual.Start,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: env.Name},
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	addVersionFlag(root, env)
	root.SetIn(env.In)
	root.SetOut(env.Out)
	root.SetErr(env.ErrOut)
	env.AddFlags(root)
	addOldFlags(root, env)
	addViewVariable(root, env)
	setHelp(root, env)
	root.AddCommand(addRecordNamespaceFlag(env,
		newDiff(env), newPlan(env), newApply(env), newRollback(env), newDestroy(env), newStatus(env), newLogs(env), newHistory(env), newCheck(env), newState(env), newConfig(env),
	)...)
	root.AddCommand(newBuild(env), newChart(env), newInit(env), newTags(env), newSecretToGenesisSecret(env), newVersion(env), newOptions(env))
	addOldLevelLetter(root)
	// After addOldLevelLetter, because the original tool has no such command.
	root.AddCommand(packages.New(env, packages.Engine{
		PlanView: &planView{env: env},
		Applier:  newPackagesApplier(env),
		Remover:  newPackagesRemover(env),
	}))
	env.NewClaimsPreview = packages.NewClaimsPreview
	for _, path := range []string{"diff", "plan", "apply", "destroy", "history", "build", "check", "chart list", "state list", "state diff", "state drift", "state sync"} {
		cmd, _, _ := root.Find(strings.Fields(path)) // a test checks the paths
		acceptManifestArgument(cmd)
	}
	addCompletionForKubectl(root, env)
	addCompletions(root, env)
	groupCommands(root)
	suggestCommands(root)
	refuseEmptyArguments(root)
	addHelpAllFlag(root)
	root.SetFlagErrorFunc(flagError)
	return root
}

// groupCommands sorts the commands into the sections of the root help, as kubectl does.
// Call it after all commands are added.
func groupCommands(root *cobra.Command) {
	const look, change, record, packages, other = "Look", "Change", "Record", "Packages", "Other"
	for _, id := range []string{look, change, record, packages, other} {
		root.AddGroup(&cobra.Group{ID: id, Title: id + ":"})
	}
	for _, cmd := range root.Commands() {
		switch cmd.Name() {
		case "diff", "plan", "status", "logs", "history", "build", "check":
			cmd.GroupID = look
		case "apply", "rollback", "destroy":
			cmd.GroupID = change
		case "state":
			cmd.GroupID = record
		case "packages":
			cmd.GroupID = packages
		default:
			cmd.GroupID = other
		}
	}
	root.SetHelpCommandGroupID(other) // cobra adds help later, during Execute
}

// flagError adds the exit code for invalid flags. For diff and plan it is 2, as in
// kubectl diff, because 1 means that there are differences.
func flagError(cmd *cobra.Command, err error) error {
	code := cli.ExitFailed
	if cmd.Name() == "diff" || cmd.Name() == "plan" {
		code = cli.ExitDiffFailed
	}
	return &cli.ExitError{Code: code, Err: suggestFlag(cmd, err)}
}
