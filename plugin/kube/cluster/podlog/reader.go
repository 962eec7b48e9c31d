package podlog

import (
	"context"
	"errors"
	"iter"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Reader masks logs with all secret values that it has ever seen, since old lines may quote earlier
// ones. It is safe for concurrent use.
type Reader struct {
	client Client
	mu     sync.Mutex
	masker mask.Masker
	// versions has the resource versions of the objects whose values are in masker.
	versions   map[object.Ref]string
	isUnlocked map[types.NamespacedName]bool
}

// readTimeout limits a read whose lines are only shown at its end.
const readTimeout = 2 * time.Minute

// ErrWithheld is the error for the log of a Pod that isn't unlocked.
var ErrWithheld = errors.New("the Secrets of the Pod weren't read for masking")

// NewReader returns a Reader that starts with the secrets of a masker.
func NewReader(c Client, m mask.Masker) *Reader {
	return &Reader{client: c, masker: m, versions: map[object.Ref]string{}, isUnlocked: map[types.NamespacedName]bool{}}
}

// Hide adds the secret values of live objects. The rules select further places in them.
func (r *Reader) Hide(rules []mask.Rule, live ...*unstructured.Unstructured) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var bodies []map[string]any
	for _, u := range live {
		ref := object.RefOf(u.Object)
		version, isKnown := r.versions[ref]
		if !isKnown || version != u.GetResourceVersion() {
			r.versions[ref] = u.GetResourceVersion()
			bodies = append(bodies, u.Object)
		}
	}
	r.masker = r.masker.WithSecrets(r.masker.WithRules(rules).With(bodies...).Secrets())
}

// Unlock reads the Secrets of a Pod, so that its logs can be masked. After a *pods.SecretError, they are withheld.
func (r *Reader) Unlock(ctx context.Context, live *pods.Reader, pod *unstructured.Unstructured) (err error) {
	if !r.Masker().Show {
		var secrets []*unstructured.Unstructured
		secrets, err = live.ReadSecrets(ctx, pod)
		r.Hide(nil, secrets...)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isUnlocked[types.NamespacedName{Namespace: pod.GetNamespace(), Name: pod.GetName()}] = err == nil
	return err
}

// Masker returns a masker with the secret values that the Reader has seen so far.
func (r *Reader) Masker() mask.Masker {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.masker
}

// Scrub masks another text about the Pods, such as an event.
func (r *Reader) Scrub(text string) string { return r.Masker().Scrub(text) }

// Lines returns the masked lines of a log. An error is the last value.
func (r *Reader) Lines(ctx context.Context, s Source, options cluster.LogOptions) iter.Seq2[Line, error] {
	return func(yield func(Line, error) bool) {
		r.mu.Lock()
		isUnlocked := r.isUnlocked[types.NamespacedName{Namespace: s.Namespace, Name: s.Pod}]
		r.mu.Unlock()
		if !isUnlocked {
			yield(Line{}, ErrWithheld)
			return
		}
		var log mask.LogScrubber
		for line, err := range readLines(ctx, r.client, s, options) {
			masker := r.Masker()
			if !yield(Line{line.Time, log.Scrub(masker, line.Text)}, masker.ScrubError(err)) {
				return
			}
		}
	}
}

// Limit selects the end of a log.
type Limit struct {
	Lines int
	// Bytes may be 0 for no limit. A single line may exceed it.
	Bytes int
	// Since leaves out earlier lines. It may be zero.
	Since time.Time
}

var errTooLarge = errors.New("the lines exceed the limit of bytes")

// Tail returns the last masked lines of a log. With previous, it prefers the container's last run.
func (r *Reader) Tail(ctx context.Context, s Source, previous bool, limit Limit) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	texts, err := r.readTail(ctx, s, previous, limit)
	switch {
	case errors.Is(err, errTooLarge): // the server's own limit of bytes would cut off the newest lines
		limit.Lines = max(limit.Lines/4, 1)
		return r.Tail(ctx, s, previous, limit)
	case err != nil && previous && !apierrors.IsForbidden(err): // the runtime may have deleted that log
		return r.Tail(ctx, s, false, limit)
	}
	return texts, err
}

func (r *Reader) readTail(ctx context.Context, s Source, previous bool, limit Limit) ([]string, error) {
	var texts []string
	size := 0
	for line, err := range r.Lines(ctx, s, cluster.LogOptions{Previous: previous, Since: limit.Since, Tail: int64(limit.Lines)}) {
		if err != nil {
			return nil, err
		}
		size += len(line.Text)
		if limit.Bytes > 0 && size > limit.Bytes && limit.Lines > 1 {
			return nil, errTooLarge
		}
		texts = append(texts, line.Text)
	}
	return texts[max(0, len(texts)-limit.Lines):], nil
}

// DescribeError says why a log isn't shown.
func DescribeError(err error) string {
	if secret, isWithheld := errors.AsType[*pods.SecretError](err); isWithheld {
		return "the log isn't shown: it may quote Secret " + secret.Name + ", which can't be read for masking"
	}
	return "the log can't be read: " + err.Error()
}

// HideSecrets masks values that no live object has.
func (r *Reader) HideSecrets(secrets *mask.Secrets) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.masker = r.masker.WithSecrets(secrets)
}
