package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"

	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Env holds the external dependencies of commands: streams, environment, clock and
// version.
type Env struct {
	genericiooptions.IOStreams
	Getenv func(string) string
	// Environ returns the whole environment. Hooks receive a part of it.
	Environ func() []string
	// LookupEnv distinguishes an empty variable from a missing one. It may be nil.
	LookupEnv func(string) (string, bool)
	// Exit ends the process immediately. It is called on the second signal, and by an init process.
	Exit    func(code int)
	Clock   clock.WithTicker
	Version string
	// Name is the command that the user typed: "kubectl tazuna" or "kubectl-tazuna".
	Name string
	// Arguments are those of Execute. They may have secret values.
	Arguments []string
	// Flags are kubectl's connection flags, which all commands share.
	Flags *genericclioptions.ConfigFlags
	color string
	// Verbosity is the log level of the libraries.
	Verbosity int
	// RecordNamespace is the value of --record-namespace.
	RecordNamespace string
	// IsOfHelm is set by --from helm.
	IsOfHelm bool
	// NewClaimsPreview connects plans with the packages controller. It may be nil.
	NewClaimsPreview func(*Env) deletion.PreviewClaims
	// ctx is the context of the command. It is nil before Execute.
	ctx context.Context //nolint:containedctx // see host.Host.Context
	// profile has the value of --profile.
	profile profile
	// tracing has the value of --otlp-endpoint.
	tracing tracing
	// live is the progress table or the Screen. It is nil if there is neither.
	live atomic.Pointer[overlay]
	// secrets are the values from secret sources. It is nil without such values.
	secrets atomic.Pointer[mask.Secrets]
	// commands are those that the run has spelled for its messages.
	commands shell.Commands
	// names knows the kinds of the run. It is nil before AddKinds.
	names atomic.Pointer[printers.Names]
	// streams has the content of standard input and of pipes.
	streams host.Streams
	// remarks has the lines that Remark has printed.
	remarks sync.Map
	// unconfigured is set if no kubeconfig or flag names a server.
	unconfigured atomic.Bool
	// EventsErr is the first error from writing events to stdout.
	EventsErr error
	// Environment, Result and parent are only set by For.
	Environment string
	Result      Result
	parent      *Env
	// mu orders the messages and the new secrets of several environments.
	mu sync.Mutex
}

// SystemEnv returns the environment of the running process. exit ends the process.
func SystemEnv(version string, exit func(code int)) *Env {
	return &Env{
		IOStreams: genericiooptions.IOStreams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr},
		Exit:      exit,
		Getenv:    os.Getenv,
		Environ:   os.Environ,
		LookupEnv: os.LookupEnv,
		Clock:     clock.RealClock{},
		Version:   version,
		Name:      invokedAs(os.Args[0], os.Getenv),
	}
}

// invokedAs returns the command that the user typed. kubectl 1.37 and later set
// KUBECTL_PATH. Older versions start a plugin by its absolute path.
func invokedAs(arg0 string, getenv func(string) string) string {
	base := filepath.Base(arg0)
	if getenv("KUBECTL_PATH") != "" || (filepath.IsAbs(arg0) && strings.HasPrefix(base, "kubectl-")) {
		return "kubectl tazuna"
	}
	return "kubectl-tazuna"
}

// Loader returns a new loader of sources.
func (e *Env) Loader() *input.Loader {
	loader := &input.Loader{Host: *e.Host()}
	newPreview := e.process().NewClaimsPreview
	if newPreview != nil {
		loader.NewClaimsPreview = func(t host.Defaults) deletion.PreviewClaims {
			connected := e.process().For(e.Environment)
			connected.Flags = e.flagsFor(t)
			return newPreview(connected)
		}
	}
	return loader
}

// Host returns the external dependencies of a command.
func (e *Env) Host() *host.Host {
	return &host.Host{
		Context:         e.process().ctx,
		In:              e.In,
		Streams:         &e.process().streams,
		Out:             e.Text(),
		Notify:          e.notify,
		Hide:            e.hide,
		Masker:          e.Masker,
		Clock:           e.Clock,
		Version:         e.Version,
		Getenv:          e.Getenv,
		LookupEnv:       e.lookupEnv,
		Identity:        e.identity(),
		CacheDir:        cacheDir(),
		Connect:         e.connectTo,
		HasCluster:      e.HasCluster,
		Namespace:       e.namespaceFor,
		Registries:      e.registries,
		Commands:        e.commandsFor,
		TypedNamespace:  e.Namespace(),
		RecordNamespace: cmp.Or(e.RecordNamespace, e.Getenv("TAZUNA_RECORD_NAMESPACE")),
	}
}

// Connect creates a client for the selected context without sending a request.
func (e *Env) Connect() (*cluster.Client, error) { return e.connectTo(host.Defaults{}, 0) }

// Namespace returns the value of -n, or "".
func (e *Env) Namespace() string { return *e.Flags.Namespace }

// connectTo limits the number of concurrent requests. 0 means no limit.
func (e *Env) connectTo(t host.Defaults, requests int) (*cluster.Client, error) {
	plugins, err := e.credentialPlugins()
	if err != nil {
		return nil, err
	}
	client, err := cluster.Connect(cluster.Options{
		Getter:       e.flagsFor(t),
		Plugins:      plugins,
		UserAgent:    e.UserAgent(),
		FieldManager: "tazuna",
		CacheDir:     cacheDir(),
		Warn:         func(text string) { e.Remark("note: the API server says: " + text) },
		Clock:        e.Clock,
		MaxRequests:  requests,
		Scrub:        e.scrubAnswer,
	})
	e.unconfigured.Store(err == nil && !client.IsConfigured())
	return client, err
}

// hide adds values that must be masked in all further output.
func (e *Env) hide(more *mask.Secrets) {
	p := e.process()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.secrets.Store(p.secrets.Load().With(more))
}

// Masker returns the masker of the run, with all secrets that are known so far. show turns it off.
func (e *Env) Masker(show bool) mask.Masker {
	m := mask.New(&e.process().commands).WithSecrets(e.process().secrets.Load())
	m.Show = show
	return m
}

// Scrub masks the run's secrets in a text.
func (e *Env) Scrub(text string) string { return e.Masker(false).Scrub(text) }

// scrubAnswer masks secrets in a message of the API server: the masked values of the
// bodies in the request, and the run's secrets.
func (e *Env) scrubAnswer(text string, bodies ...map[string]any) string {
	return e.Masker(false).ScrubAnswer(text, bodies...)
}

// UserAgent is sent to registries and API servers.
func (e *Env) UserAgent() string {
	ua := e.Getenv("TAZUNA_TEST_USER_AGENT")
	if ua != "" {
		return ua
	}
	return fmt.Sprintf("kubectl-tazuna/%s (%s/%s)", e.Version, runtime.GOOS, runtime.GOARCH)
}

// cacheDir returns the cache directory. It returns "" if the user has none, which
// disables caching.
func cacheDir() string {
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "kubectl-tazuna")
}

// registries returns the connection settings for registries and chart repositories.
func (e *Env) registries(offline, noCache bool) (registry.Options, error) {
	home, _ := os.UserHomeDir() // without a home directory there are no credential files
	cache, err := os.UserCacheDir()
	if err != nil || noCache {
		cache = ""
	}
	r, err := registry.FromEnvironment(e.Getenv, home, cache)
	r.UserAgent = e.UserAgent()
	r.Offline = offline
	r.Warn = func(text string) { e.Remark("note: " + text) }
	return r, err
}

// lookupEnv reads an environment variable. Without LookupEnv, an empty variable counts
// as missing.
func (e *Env) lookupEnv(name string) (string, bool) {
	if e.LookupEnv != nil {
		return e.LookupEnv(name)
	}
	value := e.Getenv(name)
	return value, value != ""
}

// identity describes the user, host and process of this run.
func (e *Env) identity() state.Identity {
	id := state.Identity{PID: os.Getpid(), ToolVersion: e.Version, JobURL: host.FindJobURL(e.Getenv)}
	if u, err := user.Current(); err == nil {
		id.User = u.Username
	}
	if host, err := os.Hostname(); err == nil {
		id.Host = host
	}
	return id
}

// Warn prints a warning to stderr, because stdout is for data.
func (e *Env) Warn(text string) { e.Note("Warning: %s", text) }

// Remark is like Note, but prints each line only once.
func (e *Env) Remark(line string) {
	if _, isPrinted := e.remarks.LoadOrStore(e.Scrub(line), true); !isPrinted {
		e.Note("%s", line)
	}
}

// notify prints a message of a run.
func (e *Env) notify(n host.Notice) {
	switch n.Severity {
	case host.Warning:
		e.Warn(n.Text)
	case host.Note:
		e.Remark("note: " + n.Text)
	case host.Message:
		e.Note("%s", n.Text)
	case host.Quote:
		e.printMessage(n.Text, func(text string) string { return text })
	}
}

// Note prints a masked message to stderr.
func (e *Env) Note(format string, args ...any) {
	e.printMessage(fmt.Sprintf(format, args...), e.FitMessage)
}

// printMessage masks and escapes a message, and prints it to stderr in the layout that fit returns.
func (e *Env) printMessage(text string, fit func(string) string) {
	if e.Environment != "" {
		text = "[" + e.Environment + "] " + text
	}
	text = fit(printers.Message(e.Scrub(text)))
	p := e.process()
	p.mu.Lock()
	defer p.mu.Unlock()
	live := p.live.Load()
	if live != nil {
		live.println(text)
		return
	}
	fmt.Fprintln(e.ErrOut, text)
}
