package state

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"regexp"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// Store reads and writes the records of one cluster.
type Store struct {
	Client Client
	// RecordNamespace is the namespace of the records. FindMapping is needed for another one than the default,
	// and for a record of the original tool.
	RecordNamespace RecordNamespace
	FindMapping     func(ctx context.Context, kind schema.GroupKind, version string) (cluster.Mapping, error)
	// IsPreview reports whether an environment is declared by a pattern. It may be nil.
	IsPreview func(qualifier string) bool
	// Identity names this process in the Lease and in the record.
	Identity Identity
	// Clock is the real one if nil. Its Now must carry the monotonic reading.
	Clock clock.WithTicker
	// Rand is the source of the hash key and of session names; crypto/rand if nil.
	Rand io.Reader
	// Wait is how long Begin waits for another run that is alive. With zero it fails as soon as
	// the other run renews its Lease. Begin always waits until the Lease of a dead holder expires.
	Wait time.Duration
	// LazyBodies leaves Entry.Body nil, and Entry.LastApplied decodes the body on demand. Most runs
	// need few bodies, and a decoded one takes four times the memory.
	LazyBodies bool
	// OnWait, if set, is called if Begin has to wait for another run.
	OnWait func(Lock)
	// MayInterrupt, if set, is called after OnWait. If it returns true, Begin asks the other run to stop.
	// If a third run then takes the lock, both functions are called again.
	MayInterrupt func() bool
	// DescribeLock, if set, adds the names for messages to the lock of another run.
	DescribeLock func(context.Context, Lock) Lock

	// FileLabels come from the rules of the tazuna.yaml. They stand in for those of a missing or unreadable record.
	FileLabels Labels
	// Namespaces has the environments of the tazuna.yaml, each with its namespace or "". They assign the
	// entries that formats 1 to 3 have stored without an environment.
	Namespaces map[string]string
	// leaseLookahead has the Leases that the run takes later, see Expect.
	leaseLookahead leaseLookahead
}

// Identity names the person and the process behind a run.
type Identity struct {
	User, Host string
	PID        int
	// ToolVersion is the version of this program.
	ToolVersion string
	// JobURL is the address of the CI job, or "".
	JobURL string
}

// holderQualifier matches the qualifier in a result of holder.
var holderQualifier = regexp.MustCompile(` pid \d+ [a-z ]+ -e (\S+)`)

// parseHolder returns the qualifier of the record that the holder of a Lease writes.
func parseHolder(holder string) string {
	match := holderQualifier.FindStringSubmatch(holder)
	if match == nil {
		return ""
	}
	return match[1]
}

// holder is the text in the Lease. It is a stored format, which parseHolder reads.
func (i Identity) holder(operation, qualifier string) string {
	text := fmt.Sprintf("%s@%s pid %d %s", i.User, i.Host, i.PID, operation)
	if qualifier != "" {
		text += " -e " + qualifier
	}
	return text + describeJob(i.JobURL)
}

func describeJob(url string) string {
	if url == "" {
		return ""
	}
	return " (job " + url + ")"
}

func (s *Store) clock() clock.WithTicker {
	if s.Clock == nil {
		return clock.RealClock{}
	}
	return s.Clock
}

func (s *Store) rand() io.Reader {
	if s.Rand == nil {
		return rand.Reader
	}
	return s.Rand
}
