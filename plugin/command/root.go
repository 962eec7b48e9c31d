package command

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"

	_ "k8s.io/client-go/plugin/pkg/client/auth" // every kubeconfig that works with kubectl works here

	_ "github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/startup" // turns off the log of libraries
)

// Execute runs the command line in args and returns the exit code and a message. The
// first SIGINT, SIGTERM or SIGHUP cancels the context. A run then starts nothing new,
// saves its record and reports what remains. The second signal ends the process.
func Execute(env *Env, args []string) (int, string) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
		signal.Notify(signals, syscall.SIGHUP)
	}
	handleSIGPIPE()
	ctx, cancel := interruptible(context.Background(), signals)
	defer cancel()
	// Resetting the signal handler would not be sufficient. A shell starts background
	// processes with SIGINT ignored, so the second signal would have no effect.
	context.AfterFunc(ctx, func() {
		<-signals
		if live := env.live.Load(); live != nil {
			live.Kill()
			live.releaseKeys()
		}
		env.Exit(ExitInterrupted)
	})
	root := NewRoot(env)
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	if failed := env.profile.finish(); failed != nil {
		env.warn(failed.Error())
	}
	code, message := ExitCode(ctx, err)
	if env.unconfigured.Load() && cluster.IsDefaultServerDown(message) {
		message = "no cluster is configured: set KUBECONFIG or use --kubeconfig, and select a context"
	}
	if failed := env.tracing.finish(env, code, message); failed != nil {
		env.warn(failed.Error())
	}
	return code, printers.Message(env.scrub(message))
}

// handleSIGPIPE turns a write to a closed pipe into an error. By default, SIGPIPE
// would end the process, but a run has to save its record and release its lock first.
// The signal is handled instead of ignored, because child processes would inherit an
// ignored signal.
func handleSIGPIPE() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }

// NewRoot creates the command tree. It does nothing else, because the command reference
// is generated from it too.
func NewRoot(env *Env) *cobra.Command {
	root := &cobra.Command{
		Use:   "kubectl-tazuna",
		Short: "Diff, apply and track sets of manifests",
		Long: `Shows how a set of manifests would change a cluster, and what others changed
since the last apply. Applies exactly that diff, and records the installed
objects in the cluster.`,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: env.Name},
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	addVersionFlag(root, env)
	root.SetIn(env.In)
	root.SetOut(env.Out)
	root.SetErr(env.ErrOut)
	addGlobalFlags(root, env)
	addOldFlags(root, env)
	hideGlobalFlags(root, env)
	root.AddCommand(
		newDiff(env), newPlan(env), newApply(env), newDestroy(env), newStatus(env), newBuild(env), newCheck(env), newChart(env), newInit(env), newTags(env), newSecretToGenesisSecret(env),
		newState(env), newConfig(env), newVersion(env), newOptions(env),
	)
	addOldLevelLetter(root)
	root.AddCommand(newPackages(env)) // after addOldLevelLetter, because the original tool has no such command
	addCompletionForKubectl(root, env)
	addCompletions(root, env)
	groupCommands(root)
	suggestCommands(root)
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
		case "diff", "plan", "status", "build", "check":
			cmd.GroupID = look
		case "apply", "destroy":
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

// addGlobalFlags adds kubectl's connection flags to every command, because kubectl
// doesn't pass its own flags to a plugin.
func addGlobalFlags(root *cobra.Command, env *Env) {
	env.flags = cluster.Flags()
	env.flags.AddFlags(root.PersistentFlags())
	root.PersistentFlags().StringVar(&env.color, "color", "auto", "Colour the output: auto, always or never")
	root.PersistentFlags().IntVarP(&env.verbosity, "v", "v", 0, "Log level: 6 (requests and durations), 7 and 8 (headers), 9 (curl commands). Bodies that may hold secrets are never logged")
	env.profile.addFlags(root.PersistentFlags())
	env.tracing.addFlags(root.PersistentFlags())
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		klog.SetOutput(env.ErrOut)
		setVerbosity(env.verbosity)
		if err := env.profile.start(); err != nil {
			return flagError(cmd, err)
		}
		env.tracing.start(env, cmd)
		return nil
	}
}

// flagError adds the exit code for invalid flags. For diff and plan it is 2, as in
// kubectl diff, because 1 means that there are differences.
func flagError(cmd *cobra.Command, err error) error {
	code := ExitFailed
	if cmd.Name() == "diff" || cmd.Name() == "plan" {
		code = ExitDiffFailed
	}
	return &ExitError{Code: code, Err: suggestFlag(cmd, err)}
}
