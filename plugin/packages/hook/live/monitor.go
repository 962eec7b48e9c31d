package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/follow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

// StartTimeout is how long Start waits for the objects of the bindings.
const StartTimeout = time.Minute

// FilterFunc receives the error of the filter of a hook's binding, or nil if the filter works again.
type FilterFunc func(h *hook.Hook, binding string, err error)

// Monitor keeps the snapshots for one set of hooks, and triggers the hooks. Set its fields
// before Start. Several goroutines may call its methods.
type Monitor struct {
	Set     *hook.Set
	Watches *follow.Pool
	Kinds   *Kinds
	// Events receives each run that a change or a schedule triggers.
	Events func(hook.Pending)
	// FilterChanged receives the error of a binding's filter whenever it changes. It may be nil.
	FilterChanged FilterFunc
	// Clock is the system clock if nil.
	Clock clock.WithTicker
	// Timeout limits how long Start waits. 0 means StartTimeout.
	Timeout time.Duration

	ctx           context.Context // for filters; ends with Stop
	cancel        context.CancelFunc
	namespaceKind cluster.Mapping

	mu       sync.Mutex
	started  bool
	armed    bool
	stopped  bool
	bounds   []*bound
	waiting  []hook.Pending // triggered before Arm
	unserved map[unserved]error
	timer    sync.WaitGroup
}

var _ hook.Source = (*Monitor)(nil)

// Start watches the objects of all bindings that aren't watched yet, and waits until they are
// known. The error names every binding that failed. The other bindings stay watched, and Start
// can be called again.
func (m *Monitor) Start(ctx context.Context) error {
	if err := m.begin(); err != nil {
		return err
	}
	if err := m.findNamespaces(ctx); err != nil {
		return err
	}
	var failures []error
	for _, h := range m.listHooks() {
		for i := range h.Config.Kubernetes {
			if err := m.bind(ctx, h, &h.Config.Kubernetes[i]); err != nil {
				failures = append(failures, err)
			}
		}
	}
	timeout := m.Timeout
	if timeout == 0 {
		timeout = StartTimeout
	}
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("the server didn't list the objects within %s", timeout))
	defer cancel()
	for _, b := range m.bindings() {
		if err := b.wait(ctx); err != nil {
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

var errStopped = errors.New("the hooks have been stopped")

func (m *Monitor) begin() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.stopped {
		return errStopped
	}
	if !m.started {
		m.ctx, m.cancel = context.WithCancel(context.Background())
		m.started = true
	}
	return nil
}

// listHooks lists all hooks that have snapshots, including those that check readiness.
func (m *Monitor) listHooks() []*hook.Hook { return slices.Concat(m.Set.Hooks, m.Set.Ready) }

func (m *Monitor) findNamespaces(ctx context.Context) error {
	byLabels := func(k binding.Kubernetes) bool { return k.NamespaceLabels != nil }
	selectsByLabels := func(h *hook.Hook) bool { return slices.ContainsFunc(h.Config.Kubernetes, byLabels) }
	if !slices.ContainsFunc(m.listHooks(), selectsByLabels) {
		return nil
	}
	found, err := m.Kinds.Discovery.Mapping(ctx, kinds.Namespace, "v1")
	if err != nil {
		return err
	}
	m.namespaceKind = found
	return nil
}

// bind starts to watch a binding, unless it is already watched.
func (m *Monitor) bind(ctx context.Context, h *hook.Hook, k *binding.Kubernetes) error {
	if m.isUnserved(h.ID, k.Name) || m.find(h.ID, k.Name) != nil {
		return nil
	}
	b := &bound{monitor: m, hook: h, config: k, trackers: map[string]*tracked{}}
	err := m.watch(ctx, b, false)
	var none *cluster.ErrNoKind
	if errors.As(err, &none) {
		return m.awaitKind(b, err)
	}
	return err
}

// watch finds the kind of a binding and watches it. With late, existing objects count as added.
func (m *Monitor) watch(ctx context.Context, b *bound, late bool) error {
	mapping, err := m.Kinds.Find(ctx, b.config.APIVersion, b.config.Kind)
	if err != nil {
		return b.wrapError(err)
	}
	if m.Set.Space != nil && !mapping.Namespaced {
		return b.wrapError(confine.HookError{})
	}
	b.mapping = mapping
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.stopped {
		return errStopped
	}
	m.bounds = append(m.bounds, b)
	delete(m.unserved, unserved{b.hook.ID, b.config.Name})
	b.start(late)
	return nil
}

func (m *Monitor) find(id, name string) *bound {
	for _, b := range m.bindings() {
		if b.hook.ID == id && b.config.Name == name {
			return b
		}
	}
	return nil
}

func (m *Monitor) bindings() []*bound {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.bounds)
}

// Snapshot returns the current objects of a binding.
func (m *Monitor) Snapshot(_ context.Context, id, name string) (snapshot.Snapshot, error) {
	if m.isUnserved(id, name) {
		return snapshot.Snapshot{}, nil
	}
	b := m.find(id, name)
	if b == nil {
		return nil, fmt.Errorf("hook %s: binding %q isn't watched yet", id, name)
	}
	return b.snapshot()
}

// Arm lets changes and schedules trigger hooks, beginning with the changes since Start. Calling
// Arm again does nothing.
func (m *Monitor) Arm() {
	m.mu.Lock()
	if m.armed || m.stopped || !m.started {
		m.mu.Unlock()
		return
	}
	m.armed = true
	runs := m.waiting
	m.waiting = nil
	m.timer.Add(1)
	go m.keepTime()
	m.mu.Unlock()
	for _, run := range runs {
		m.Events(run)
	}
}

// call passes a run to Events, or keeps it until Arm.
func (m *Monitor) call(run hook.Pending) {
	m.mu.Lock()
	if m.stopped {
		m.mu.Unlock()
		return
	}
	if !m.armed {
		m.postponeRun(run)
		m.mu.Unlock()
		return
	}
	m.mu.Unlock()
	m.Events(run)
}

// maxWaiting limits how many changes of one binding wait for Arm. Older changes are dropped.
const maxWaiting = 1000

// postponeRun keeps one run for each binding, because bindings may have different queues.
func (m *Monitor) postponeRun(run hook.Pending) {
	for i, w := range m.waiting {
		if w.SharesBinding(run) {
			triggers := append(w.Triggers, run.Triggers...)
			m.waiting[i].Triggers = triggers[max(0, len(triggers)-maxWaiting):]
			return
		}
	}
	m.waiting = append(m.waiting, run)
}

func (m *Monitor) clock() clock.WithTicker {
	if m.Clock == nil {
		return clock.RealClock{}
	}
	return m.Clock
}

// keepTime triggers hooks on schedule, until Stop.
func (m *Monitor) keepTime() {
	defer m.timer.Done()
	clk := m.clock()
	table := hook.NewTimetable(m.Set, clk.Now())
	for {
		due, ok := table.Next()
		if !ok {
			return
		}
		timer := clk.NewTimer(due.Sub(clk.Now()))
		select {
		case <-m.ctx.Done():
			timer.Stop()
			return
		case <-timer.C():
		}
		for _, run := range table.Due(clk.Now()) {
			m.call(run)
		}
	}
}

// Ran records that a hook has run. Its count of new changes starts at zero again.
func (m *Monitor) Ran(id string) {
	for _, b := range m.bindings() {
		if b.hook.ID == id {
			b.markRun()
		}
	}
}

// Stop ends all watches and schedules. It returns when they have ended. A stopped Monitor can't
// be started again.
func (m *Monitor) Stop() {
	m.mu.Lock()
	m.stopped = true
	bounds := m.bounds
	if m.cancel != nil {
		m.cancel()
	}
	m.mu.Unlock()
	for _, b := range bounds {
		b.stop()
	}
	m.timer.Wait()
}
