package packages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// New creates the command "packages" with all its subcommands.
func New(env *cli.Env, engine Engine) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "packages",
		Aliases: []string{"package"},
		Short:   "Write, publish, run and inspect application packages",
		Long: `Creates, lints, renders and publishes application packages (package.yaml, schemas,
templates, hooks), and tests their hooks. init, lint, build, push and commands with --bundle
need no cluster. The other commands run or inspect applications in a cluster.

To query the controller, a command uses the first available connection, or that of --via:

  socket     your own controller or "packages dev" for this cluster, on this machine
  exec       the leader's Pod. Only the Lease in --system-namespace counts
  deckhouse  deckhouse-controller in the leader's Pod in d8-system

The controller knows an application only after its package and version exist. list, status,
explain and events also work without a controller.

Unless you use --show-secrets, the commands mask secret settings, repository credentials and
the data of Secrets, also inside other texts. They also mask values with secret names, and
the values of hooks that reach a Secret. Deckhouse doesn't mark secrets, so all strings
in its settings, values and filter results are masked.

Manual: ` + manual.WritePackages,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	addCommands(cmd, env, engine)
	return cmd
}

// addCommands adds the subcommands, grouped by their job.
func addCommands(cmd *cobra.Command, env *cli.Env, engine Engine) {
	addGroup := func(title string, commands ...*cobra.Command) {
		cmd.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, sub := range commands {
			sub.GroupID = title
		}
		cmd.AddCommand(commands...)
	}
	addGroup("Look inside an application",
		newRender(env), newDump(env), newSnapshots(env), withDumpAlias(env, newQueue, "list"))
	addGroup("Find a cause",
		newList(env), newStatus(env), newExplain(env), newEvents(env), newHistory(env), newLogs(env), newFollow(env), newValues(env))
	addGroup("Write and publish a package",
		newInit(env), newLint(env), newDev(env), newHooks(env), newBuild(env), newPush(env))
	addGroup("Update an application", newScan(env), newDiff(env, engine), newRetry(env))
	addGroup("Run and inspect the controller",
		newController(env), newInstall(env, engine), newUninstall(env, engine), newModule(env),
		newConverge(env), newGlobal(env), withDumpAlias(env, newScheduler))
	cmd.AddCommand(newAsk(env), newRenderer(env))
}

// withDumpAlias creates a command that also answers as "COMMAND dump", the spelling of Deckhouse.
func withDumpAlias(env *cli.Env, create func(*cli.Env) *cobra.Command, otherAliases ...string) *cobra.Command {
	alias := create(env)
	alias.Use = "dump [NAME]"
	alias.Aliases = otherAliases
	alias.Hidden = true
	cmd := create(env)
	cmd.AddCommand(alias)
	return cmd
}

// registryOptions are connection settings for registries. The environment provides
// further settings.
type registryOptions struct {
	caFile    string
	plainHTTP bool
	insecure  bool
	offline   bool
}

func (o *registryOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.StringVar(&o.caFile, "registry-ca-file", "",
		"PEM file with CA certificates to trust for registries, besides the system's", flags.Registry)
	f.BoolVar(&o.plainHTTP, "registry-plain-http", false, "Connect to registries without TLS", flags.Registry)
	f.BoolVar(&o.insecure, "registry-insecure", false, "Don't check the certificates of registries", flags.Registry)
}

// addOfflineFlag adds --offline. Only commands that don't write to a registry have it.
func (o *registryOptions) addOfflineFlag(cmd *cobra.Command) {
	flags.For(cmd).BoolVar(&o.offline, "offline", false, "Use the local cache instead of registries", flags.Input)
}

// client creates a client without sending a request.
func (o *registryOptions) client(env *cli.Env) (*registry.Client, error) {
	options, err := o.options(env)
	if err != nil {
		return nil, err
	}
	return registry.New(options)
}

func (o *registryOptions) options(env *cli.Env) (registry.Options, error) {
	home, err := os.UserHomeDir()
	if err != nil {
		home = "" // without a home directory, no credential files are read
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = ""
	}
	options, err := registry.FromEnvironment(env.Getenv, home, cache)
	if err != nil {
		return options, err
	}
	if o.caFile != "" {
		options.CAFile = o.caFile
	}
	options.PlainHTTP = o.plainHTTP
	options.Insecure = o.insecure
	options.Offline = o.offline
	options.UserAgent = env.UserAgent()
	options.Warn = env.Warn
	options.PlainHTTPSetting = "--registry-plain-http"
	return options, nil
}

// packageOptions select a package and one of its instances.
type packageOptions struct {
	registry registryOptions
	bundle   string
	instance string
	// namespace replaces the namespace of -n.
	namespace string
}

const bundleUsage = "Package to use: a directory, an OCI layout (oci:DIR[:TAG]), or HOST/REPOSITORY:TAG"

func (o *packageOptions) addFlags(cmd *cobra.Command) {
	o.addPackageFlags(cmd)
	o.addInstanceFlag(cmd)
}

// addPackageFlags adds the flags that select the package, for commands that don't need
// an instance.
func (o *packageOptions) addPackageFlags(cmd *cobra.Command) {
	flags.For(cmd).StringVar(&o.bundle, "bundle", ".", bundleUsage, flags.Common)
	_ = cmd.MarkFlagDirname("bundle") // only fails if the flag doesn't exist
	o.addRegistryFlags(cmd)
}

func (o *packageOptions) addRegistryFlags(cmd *cobra.Command) {
	o.registry.addFlags(cmd)
	o.registry.addOfflineFlag(cmd)
}

func (o *packageOptions) addInstanceFlag(cmd *cobra.Command) {
	flags.For(cmd).StringVar(&o.instance, "instance", "test", "Name of the instance; -n sets its namespace", flags.Input)
}

// maxInstanceName is the maximum length of an Application's name.
const maxInstanceName = 24

// oneArg requires one argument. The parameter what names it in the error.
func oneArg(what string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) == 0 {
			return fmt.Errorf("an argument is missing: %s", what)
		}
		if len(args) > 1 {
			return fmt.Errorf("wanted one argument, %s, found %d", what, len(args))
		}
		return nil
	}
}

// hasDefinition reports whether a directory has a package.yaml.
func hasDefinition(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, bundle.DefinitionFile))
	return err == nil
}

// hasPackageOrModule also accepts a module, which gets its own error when it is opened.
func hasPackageOrModule(dir string) bool {
	return hasDefinition(dir) || bundle.FindModuleFile(os.DirFS(dir)) != ""
}

// noArg refuses arguments. Its error mentions --bundle, because users may expect that
// the package is an argument, as in lint.
func noArg(_ *cobra.Command, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("wanted no argument, found %q: use --bundle to select the package", args[0])
	}
	return nil
}

// identity returns the selected instance. It doesn't read the kubeconfig, because these
// commands need no cluster.
func (o *packageOptions) identity(env *cli.Env) (hook.Instance, error) {
	if len(o.instance) > maxInstanceName || o.instance == "" {
		return hook.Instance{}, fmt.Errorf("--instance: wanted 1 to %d characters, found %d in %q",
			maxInstanceName, len(o.instance), o.instance)
	}
	if reasons := validation.IsDNS1123Label(o.instance); len(reasons) > 0 {
		return hook.Instance{}, fmt.Errorf("--instance %q: %s", o.instance, reasons[0])
	}
	namespace := cmp.Or(o.namespace, env.Namespace(), "default")
	if reasons := validation.IsDNS1123Label(namespace); len(reasons) > 0 {
		return hook.Instance{}, fmt.Errorf("namespace %q: %s", namespace, reasons[0])
	}
	return hook.Instance{Namespace: namespace, Name: o.instance}, nil
}

// open opens the package and prints warnings. The caller closes the package.
func (o *packageOptions) open(ctx context.Context, env *cli.Env) (*source.Package, error) {
	if o.bundle == "." && source.IsDirectory(".") && !hasPackageOrModule(".") {
		return nil, errors.New("the current directory has no package.yaml: use --bundle to select a package")
	}
	client, err := o.registry.client(env)
	if err != nil {
		return nil, err
	}
	p, err := source.Opener{Client: client}.Open(ctx, o.bundle)
	if err != nil {
		return nil, err
	}
	warnFindings(env, p.Warnings)
	return p, nil
}
