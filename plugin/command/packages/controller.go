package packages

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	goruntime "runtime"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/serve"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// timeoutVariable is the environment variable that limits the duration of an apply in
// Deckhouse.
const timeoutVariable = "PACKAGE_NELM_TIMEOUT"

type controllerOptions struct {
	hooks           hookOptions
	resources       limitOptions
	namespaces      []string
	platformVersion string
	systemNamespace string
	leaderElect     bool
	definitions     bool
	metrics, health string
	dir, socket     string
	applyTimeout    time.Duration
	drift           time.Duration
	election        controller.Timing
	webhook         webhookOptions
	logFormat       string
	logLevel        string
}

func newController(env *cli.Env) *cobra.Command {
	o := &controllerOptions{resources: newLimitOptions()}
	cmd := &cobra.Command{
		Use:   "controller",
		Short: "Run the applications of a cluster",
		Long: `Runs in the foreground and manages the Applications of the selected cluster. It scans
PackageRepositories, downloads packages, runs their hooks, and applies and removes their
objects. The first interrupt stops it gracefully, and installed objects stay. If several
controllers run, one leads and the others stand by.

The controller installs its CRDs and logs to stderr. Commands such as "packages dump"
reach it through a socket, which only the user who started it can use. It refuses to start
in a cluster that runs Deckhouse.

A deleted CRD is recreated, but its applications are removed. With --install-crds=false,
the controller exits instead.

With --webhook-bind-address, it manages the certificate and the ValidatingWebhookConfiguration
tazuna-applications. While no controller runs, that configuration blocks new Applications and
changes of their spec. Delete it to disable the webhook.

"packages uninstall" doesn't clean up after a local controller. Delete all Applications while
it runs, and stop it. Then delete the namespace tazuna-system and these CRDs of deckhouse.io:
applications, applicationpackages, applicationpackageversions, modules, packagerepositories,
packagerepositoryoperations. Never delete them in a cluster that runs Deckhouse.

Manual: ` + manual.RunPackages,
		Args: noArg,
		RunE: func(cmd *cobra.Command, _ []string) error { return runSupervised(cmd.Context(), env, o.run) },
	}
	o.addFlags(cmd)
	return cmd
}

func (o *controllerOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	timing := controller.DefaultTiming()
	f.StringSliceVar(&o.namespaces, "namespaces", nil, "Manage Applications only in these namespaces (default all)",
		flags.Controller)
	f.StringVar(&o.platformVersion, "platform-version", "",
		"Version to check deckhouse requirements against. If unset, all of these requirements are unmet", flags.Controller)
	f.StringVar(&o.systemNamespace, "system-namespace", controller.DefaultSystemNamespace,
		"Namespace of the leader's Lease, the key of release records, and the ConfigMap platform", flags.Controller)
	f.BoolVar(&o.leaderElect, "leader-elect", true,
		"Use leader election, so that only one controller in the cluster is active", flags.Controller)
	f.BoolVar(&o.definitions, "install-crds", true,
		"Install the controller's CustomResourceDefinitions. If false, they must already exist", flags.Controller)
	f.StringVar(&o.metrics, "metrics-bind-address", "", "Address for /metrics, such as 127.0.0.1:8080 (default off)",
		flags.Controller)
	f.StringVar(&o.health, "health-probe-bind-address", "",
		"Address for /healthz and /readyz, such as :8081 (default off)", flags.Controller)
	f.StringVar(&o.dir, "packages-dir", "",
		"Directory for bundles (default: one per cluster in the user's cache directory)", flags.Controller)
	f.StringVar(&o.socket, "socket", "",
		"Socket to serve requests on (default: one per cluster in the user's runtime directory)", flags.Controller)
	f.DurationVar(&o.applyTimeout, "apply-timeout", release.DefaultLimit,
		"Time limit for one apply of an application (also set by "+timeoutVariable+")", flags.Waiting)
	f.DurationVar(&o.drift, "drift-interval", drift.Period,
		"Minimum time between checks for missing objects of applications. Up to 25% is added at random", flags.Controller)
	f.DurationVar(&o.election.Lease, "leader-elect-lease-duration", timing.Lease,
		"Time that a standby controller waits after the leader's last renewal before it takes over", flags.Controller)
	f.DurationVar(&o.election.Renew, "leader-elect-renew-deadline", timing.Renew,
		"Time that the leader tries to renew its Lease before it exits", flags.Controller)
	f.DurationVar(&o.election.RetryLease, "leader-elect-retry-period", timing.RetryLease,
		"Time between attempts to become or stay the leader", flags.Controller)
	f.StringVar(&o.logFormat, "log-format", "text", "Log format: text or json", flags.Output)
	f.StringVar(&o.logLevel, "log-level", "info", "Minimum log level: debug, info, warn or error", flags.Output)
	o.webhook.addFlags(cmd)
	o.hooks.addFlags(cmd)
	o.hooks.addTimeout(cmd)
	o.resources.addFlags(cmd)
	_ = cmd.MarkFlagDirname("packages-dir") // only fails if the flag doesn't exist
	completeFlag(cmd, "log-format", cobra.FixedCompletions([]string{"text", "json"}, cobra.ShellCompDirectiveNoFileComp))
	completeFlag(cmd, "log-level", cobra.FixedCompletions([]string{"debug", "info", "warn", "error"}, cobra.ShellCompDirectiveNoFileComp))
}

func (o *controllerOptions) run(ctx context.Context, env *cli.Env) error {
	if goruntime.GOOS == "windows" {
		return errors.New("packages controller: Windows lacks process groups for hooks and file modes for the socket: use Linux or macOS")
	}
	lines := journal.New(journal.DefaultLimits())
	log, err := o.logger(env, lines)
	if err != nil {
		return err
	}
	s, err := o.options(ctx, env, log)
	if err != nil {
		return err
	}
	s.Lines = lines
	// Libraries use the same log.
	klog.SetSlogLogger(log)
	return serve.Run(ctx, s)
}

// logger returns a logger that writes to stderr. It also stores lines about
// applications in the journal.
func (o *controllerOptions) logger(env *cli.Env, lines *journal.Journal) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(o.logLevel)); err != nil {
		return nil, fmt.Errorf("--log-level: wanted debug, info, warn or error, found %q", o.logLevel)
	}
	options := &slog.HandlerOptions{Level: level}
	switch o.logFormat {
	case "text":
		return slog.New(lines.Handler(slog.NewTextHandler(env.ErrOut, options))), nil
	case "json":
		return slog.New(lines.Handler(slog.NewJSONHandler(env.ErrOut, options))), nil
	}
	return nil, fmt.Errorf("--log-format: wanted text or json, found %q", o.logFormat)
}

func (o *controllerOptions) check() error {
	for _, name := range append([]string{o.systemNamespace}, o.namespaces...) {
		reasons := validation.IsDNS1123Label(name)
		if len(reasons) > 0 {
			return fmt.Errorf("namespace %q: %s", name, reasons[0])
		}
	}
	if o.platformVersion != "" && !bundle.IsVersion(o.platformVersion) {
		return fmt.Errorf("--platform-version: wanted a version such as v1.70.0, found %q", o.platformVersion)
	}
	if o.applyTimeout <= 0 {
		return fmt.Errorf("--apply-timeout: wanted more than 0, found %s", o.applyTimeout)
	}
	if o.drift < time.Second {
		return fmt.Errorf("--drift-interval: wanted at least 1s, found %s", o.drift)
	}
	if err := o.resources.check(); err != nil {
		return err
	}
	return o.checkElection()
}

// checkElection refuses durations with which a leader could lose its lease during a
// renewal.
func (o *controllerOptions) checkElection() error {
	e := o.election
	switch {
	case e.RetryLease < 100*time.Millisecond:
		return fmt.Errorf("--leader-elect-retry-period: wanted at least 100ms, found %s", e.RetryLease)
	case e.Renew < 2*e.RetryLease:
		return fmt.Errorf("--leader-elect-renew-deadline: wanted at least twice the retry period of %s, found %s",
			e.RetryLease, e.Renew)
	case e.Lease <= e.Renew:
		return fmt.Errorf("--leader-elect-lease-duration: wanted more than the renew deadline of %s, found %s",
			e.Renew, e.Lease)
	case e.Lease%time.Second != 0:
		return fmt.Errorf("--leader-elect-lease-duration: wanted whole seconds (the unit of a Lease), found %s", e.Lease)
	}
	return nil
}

// options combines flags, environment and cluster into the options of the controller.
func (o *controllerOptions) options(ctx context.Context, env *cli.Env, log *slog.Logger) (serve.Options, error) {
	if err := o.check(); err != nil {
		return serve.Options{}, err
	}
	rule, err := o.hooks.rule()
	if err != nil {
		return serve.Options{}, err
	}
	limits, err := o.hooks.limits()
	if err != nil {
		return serve.Options{}, err
	}
	limits.Memory = process.NewMemory(o.resources.hookMemory.Value())
	text := env.Getenv(timeoutVariable)
	if text != "" && o.applyTimeout == release.DefaultLimit {
		o.applyTimeout = release.ParseLimit(text)
	}
	admission, err := o.webhook.admission()
	if err != nil {
		return serve.Options{}, err
	}
	client, err := env.Connect()
	if err != nil {
		return serve.Options{}, err
	}
	config, err := env.RESTConfig()
	if err != nil {
		return serve.Options{}, fmt.Errorf("read the kubeconfig: %w", err)
	}
	config.UserAgent = env.UserAgent()
	config.QPS = -1 // the API server has its own flow control
	cache, err := o.setDefaultPaths(ctx, env)
	if err != nil {
		return serve.Options{}, err
	}
	return serve.Options{
		Client:             client,
		Config:             config,
		Dir:                o.dir,
		CacheDir:           cache,
		Socket:             o.socket,
		Namespaces:         o.namespaces,
		PlatformVersion:    o.platformVersion,
		SystemNamespace:    o.systemNamespace,
		LeaderElection:     o.leaderElect,
		InstallDefinitions: o.definitions,
		MetricsAddress:     o.metrics,
		HealthAddress:      o.health,
		DriftInterval:      o.drift,
		Timing:             o.election,
		Admission:          admission,
		ApplyLimit:         o.applyTimeout,
		UserAgent:          env.UserAgent(),
		Version:            env.Version,
		Pod:                env.Getenv(controller.PodVariable),
		Log:                log,
		Render:             o.resources.renderer(),
		SettingsLimit:      o.resources.settings.Value(),
		Masker:             env.Masker(false),
		Hooks: instance.HookOptions{
			Namespaces: rule,
			Env:        hook.BaseEnv(env.Environ()),
			LogLevel:   o.logLevel,
			Limits:     limits,
		},
	}, nil
}

// setDefaultPaths sets the default paths for packages and the socket. It returns the directory
// for the registry cache.
func (o *controllerOptions) setDefaultPaths(ctx context.Context, env *cli.Env) (cache string, err error) {
	if dir, err := os.UserCacheDir(); err == nil {
		cache = filepath.Join(dir, "kubectl-tazuna", "registry")
	}
	if o.dir != "" && o.socket != "" {
		return cache, nil
	}
	uid, err := clusterUID(ctx, env)
	if err != nil {
		return "", err
	}
	if o.socket == "" {
		o.socket = debug.SocketPath(env.Getenv, uid)
	}
	if o.dir != "" {
		return cache, nil
	}
	if cache == "" {
		return "", errors.New("the user's cache directory is unknown: use --packages-dir")
	}
	o.dir = filepath.Join(filepath.Dir(cache), "packages", uid)
	return cache, nil
}
