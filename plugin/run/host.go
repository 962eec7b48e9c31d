package run

import (
	"fmt"
	"io"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chartsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/registry"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Host provides the environment of a run: streams, clock, variables and clusters.
type Host struct {
	// In is standard input, for -f -. Out receives the text that manifests print after they were
	// applied.
	In  io.Reader
	Out io.Writer
	// Notify receives messages for the user.
	Notify func(Notice)
	// Hide receives secret values before any message about their objects; may be nil.
	Hide  func(*mask.Secrets)
	Clock clock.WithTicker
	// Version is the version of this program. Program is its name on the command line, for commands
	// in messages.
	Version, Program string
	// ClusterFlags returns the flags that select the cluster, for commands in messages. Each starts with a space.
	ClusterFlags func(Target) string
	// Getenv and LookupEnv read the environment.
	Getenv    func(string) string
	LookupEnv func(string) (string, bool)
	// Identity names this run in locks and records.
	Identity state.Identity
	// CacheDir is the user's cache directory, or "" if it is unavailable.
	CacheDir string
	// Connect returns a client without sending a request. requests limits the number of concurrent
	// requests; 0 means the default of the client. Commands with a tazuna.yaml use ConnectFor.
	Connect func(t Target, requests int) (*cluster.Client, error)
	// HasCluster reports whether a cluster is configured for a target.
	HasCluster func(t Target) (bool, error)
	// Namespace returns the namespace of -n, of the target or of the kubeconfig.
	Namespace func(t Target) (string, error)
	// TypedNamespace is the value of -n, or "".
	TypedNamespace string
	// Registries returns the options for registries and chart repositories.
	Registries func(offline, noCache bool) (registry.Options, error)

	// started is the time of the first plan, so that a second plan renews the same objects.
	started time.Time
	// streams has the content of files that can only be read once.
	streams map[string][]byte
	// repositories has the indexes of the chart repositories that the run has read.
	repositories *chartsource.Repositories
}

// Severity is how important a Notice is.
type Severity int

// The severities of a Notice.
const (
	Message Severity = iota // reports what the run does
	Note                    // explains something that may surprise the user
	Warning
	Quote // text of a chart, which keeps its lines
)

// Notice is a message for the user.
type Notice struct {
	Severity Severity
	Text     string
}

// Say reports what the run does.
func (h *Host) Say(format string, args ...any) {
	h.Notify(Notice{Message, fmt.Sprintf(format, args...)})
}

// Quote prints the text of a chart.
func (h *Host) Quote(text string) { h.Notify(Notice{Quote, text}) }

// Note explains something that may surprise the user.
func (h *Host) Note(format string, args ...any) {
	h.Notify(Notice{Note, fmt.Sprintf(format, args...)})
}

// Warn prints a warning.
func (h *Host) Warn(format string, args ...any) {
	h.Notify(Notice{Warning, fmt.Sprintf(format, args...)})
}

// withoutNotices repeats a step whose messages the user has already seen.
func (h *Host) withoutNotices(step func() error) error {
	notify := h.Notify
	h.Notify = func(Notice) {}
	defer func() { h.Notify = notify }()
	return step()
}

// print writes text for the user. Errors don't end the run, since the reader of a pipe may close it
// early.
func (h *Host) print(text string) { _, _ = io.WriteString(h.Out, text) }

// newStore returns the store for a client of ConnectFor.
func (h *Host) newStore(c *cluster.Client, t Target) *state.Store {
	store := &state.Store{Client: c, Clock: h.Clock, Identity: h.Identity, LazyBodies: true}
	if h.ClusterFlags != nil {
		store.ClusterFlags = h.ClusterFlags(t)
	}
	store.OnWait = func(l state.Lock) {
		h.Say("waiting for another run: %s. If that run has died, its lock expires soon, or `%s state unlock %s%s` removes it", l, h.Program, l.Address, store.ClusterFlags)
	}
	return store
}
