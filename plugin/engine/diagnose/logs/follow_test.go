package logs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// stage lets a test decide when streams break and containers restart, which the stand-in nodes
// can't. Every Pod has one container, and uses one Secret.
type stage struct {
	mu                sync.Mutex
	pods              []*unstructured.Unstructured
	recorded          []string
	password          string
	secretErr         error
	changes           *watch.RaceFreeFakeWatcher
	streams           map[string]*io.PipeWriter
	opened            []cluster.LogOptions
	printed, messages []string
}

func (*stage) Mapping(_ context.Context, gk schema.GroupKind, _ string) (cluster.Mapping, error) {
	return cluster.Mapping{GVK: gk.WithVersion("v1"), Namespaced: true}, nil
}

func (s *stage) Get(context.Context, cluster.Mapping, string, string) (*unstructured.Unstructured, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.secretErr != nil {
		return nil, s.secretErr
	}
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"resourceVersion": fmt.Sprint(len(s.password))},
		"stringData": map[string]any{"password": s.password},
	}}, nil
}

func (s *stage) List(context.Context, cluster.Mapping, cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	return s.pods, nil
}

func (s *stage) Collect(context.Context, cluster.Mapping, cluster.ListOptions) (cluster.Collection, error) {
	return cluster.Collection{Items: s.pods, ResourceVersion: "1"}, nil
}

func (s *stage) Watch(context.Context, cluster.Mapping, string, cluster.ListOptions) (watch.Interface, error) {
	return s.changes, nil
}

func (s *stage) OpenLog(ctx context.Context, _, pod, _ string, o cluster.LogOptions) (io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r, w := io.Pipe()
	context.AfterFunc(ctx, func() { w.CloseWithError(ctx.Err()) })
	s.streams[pod], s.opened = w, append(s.opened, o)
	return r, nil
}

func newPod(name, condition string, restarts int64) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": name, "namespace": "shop", "uid": name},
		"spec":     map[string]any{"volumes": []any{map[string]any{"secret": map[string]any{"secretName": "login"}}}},
		"status": map[string]any{"containerStatuses": []any{
			map[string]any{"name": "app", "restartCount": restarts, "state": map[string]any{condition: map[string]any{}}},
		}},
	}}
}

// newStage returns a Reader with --tail 5. The Pods are recorded.
func newStage(pods ...*unstructured.Unstructured) (*stage, *Reader) {
	s := &stage{pods: pods, password: "first-passw0rd", changes: watch.NewRaceFreeFake(), streams: map[string]*io.PipeWriter{}}
	for _, pod := range pods {
		s.recorded = append(s.recorded, pod.GetName())
	}
	report := func(text string) { s.change(func() { s.messages = append(s.messages, text) }) }
	r := &Reader{
		Selection: Selection{Log: cluster.LogOptions{Tail: 5}}, Client: s, Clock: clock.RealClock{}, Masker: mask.New(nil), Note: report, Warn: report,
		Print: func(l Line) error {
			s.change(func() { s.printed = append(s.printed, l.Source+" "+l.Text) })
			return nil
		},
		Entries: func(context.Context) (entries []state.Entry, _ error) {
			s.change(func() {
				for _, name := range s.recorded {
					entries = append(entries, state.Entry{Key: state.Key{Version: "v1", Kind: "Pod", Namespace: "shop", Name: name}})
				}
			})
			return entries, nil
		},
	}
	return s, r
}

// follow runs Follow until the test ends.
func follow(t *testing.T, maxStreams int, pods ...*unstructured.Unstructured) *stage {
	t.Helper()
	s, r := newStage(pods...)
	done := make(chan error)
	go func() { done <- r.Follow(t.Context(), maxStreams) }()
	t.Cleanup(func() { assert.ErrorIs(t, <-done, context.Canceled) })
	synctest.Wait()
	return s
}

func (s *stage) change(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

// write logs lines, each given as a digit for its second, a space and the text.
func (s *stage) write(t *testing.T, pod string, lines ...string) {
	t.Helper()
	require.Contains(t, s.streams, pod)
	for _, line := range lines {
		_, err := fmt.Fprintf(s.streams[pod], "2000-01-01T00:00:0%sZ%s\n", line[:1], line[1:])
		require.NoError(t, err)
	}
	synctest.Wait()
}

func (s *stage) end(pod string, err error) {
	s.streams[pod].CloseWithError(err)
	synctest.Wait()
}

func (s *stage) update(pod *unstructured.Unstructured) {
	s.changes.Modify(pod)
	synctest.Wait()
}

func awaitRefresh() {
	<-time.After(refreshEvery)
	synctest.Wait()
}

func TestBrokenStreamContinuesWithoutRepeatedOrCutLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := follow(t, 5, newPod("web", "running", 0))
		s.write(t, "web", "1 a", "2 b", "2 c")
		fmt.Fprint(s.streams["web"], "2000-01-01T00:00:03Z first-pass")
		s.end("web", errors.New("connection reset"))
		awaitRefresh()
		s.write(t, "web", "1 a", "2 b", "2 c", "2 d", "3 first-passw0rd", "2 late")
		assert.Equal(t, []string{"web/app a", "web/app b", "web/app c", "web/app d", "web/app <hidden>", "web/app late"}, s.printed)
		assert.Equal(t, []cluster.LogOptions{{Follow: true, Tail: 5}, {Follow: true, Tail: -1, Since: time.Date(2000, 1, 1, 0, 0, 2, 0, time.UTC)}}, s.opened)
		assert.Equal(t, []string{"the log of container app can't be read: connection reset"}, s.messages)
	})
}

func TestRestartedContainerIsFollowedFromItsFirstLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := follow(t, 5, newPod("web", "terminated", 0))
		s.end("web", nil)
		awaitRefresh()
		s.update(newPod("web", "running", 1))
		s.write(t, "web", "1 again")
		assert.Equal(t, []cluster.LogOptions{{Tail: 5}, {Follow: true, Tail: -1}}, s.opened)
		assert.Equal(t, []string{"web/app again"}, s.printed)
	})
}

func TestLimitDelaysRunningContainersButNotCrashedOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := follow(t, 1, newPod("a", "running", 0), newPod("b", "running", 0), newPod("c", "terminated", 0))
		s.write(t, "c", "1 panic")
		assert.NotContains(t, s.streams, "b")
		require.Len(t, s.messages, 1)
		assert.Contains(t, s.messages[0], "raise --max-log-requests")
		s.changes.Delete(s.pods[0])
		s.end("a", nil)
		s.write(t, "b", "1 started")
		assert.Equal(t, []string{"c/app panic", "b/app started"}, s.printed)
	})
}

func TestFollowNoticesNewEntriesAndRotatedSecrets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := follow(t, 5, newPod("web", "running", 0))
		s.update(newPod("new", "running", 0))
		assert.NotContains(t, s.streams, "new")
		s.change(func() { s.recorded, s.password = append(s.recorded, "new"), "second-passw0rd" })
		awaitRefresh()
		s.write(t, "web", "1 first-passw0rd second-passw0rd")
		s.write(t, "new", "1 started")
		assert.Equal(t, []string{"web/app <hidden> <hidden>", "new/app started"}, s.printed)
	})
}

func TestLogPausesWhileItsSecretIsUnreadable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := follow(t, 5, newPod("web", "running", 0))
		s.change(func() { s.secretErr = errors.New("unavailable") })
		awaitRefresh()
		_, err := fmt.Fprintln(s.streams["web"], "text")
		require.ErrorIs(t, err, io.ErrClosedPipe)
		s.change(func() { s.secretErr = nil })
		awaitRefresh()
		s.write(t, "web", "1 back")
		assert.Equal(t, []string{"web/app back"}, s.printed)
	})
}

func TestLongLineIsOmittedInsteadOfCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := follow(t, 5, newPod("web", "running", 0))
		long := strings.Repeat("x", 10000)
		s.write(t, "web", "1 "+strings.Repeat("x", 1<<20), "2 "+long)
		assert.Equal(t, []string{"web/app (a line of more than 1 MiB is omitted)", "web/app " + long}, s.printed)
	})
}
