package live

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/follow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

// bound is a kubernetes binding whose objects are watched.
type bound struct {
	monitor *Monitor
	hook    *hook.Hook
	config  *binding.Kubernetes
	mapping cluster.Mapping

	mu         sync.Mutex
	trackers   map[string]*tracked // by namespace; "" means all namespaces
	namespaces *follow.Following   // watches the namespaces that match the binding's labels
	stopped    bool
	base       snapshot.Counts // counts of namespaces that are no longer watched
	seen       snapshot.Counts // counts at the last run of the hook

	// filterMu keeps the reports of several namespaces in order. filterError is the last report.
	filterMu    sync.Mutex
	filterError string
}

// tracked is one watched namespace of a binding.
type tracked struct {
	*snapshot.Tracker
	following *follow.Following
}

// start watches the objects of the binding.
func (b *bound) start(late bool) {
	if b.config.NamespaceLabels != nil {
		b.followNamespaces(late)
	}
	namespaces := b.config.Namespaces
	switch {
	case !b.mapping.Namespaced:
		namespaces = []string{""}
	case len(namespaces) == 0 && b.config.NamespaceLabels == nil:
		namespaces = []string{""}
	}
	for _, namespace := range namespaces {
		b.follow(namespace, late)
	}
}

// follow watches one namespace. late is true if the namespace was added after the start. Its
// existing objects then count as added.
func (b *bound) follow(namespace string, late bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.stopped || b.trackers[namespace] != nil {
		return
	}
	t := &tracked{Tracker: snapshot.NewTracker(b.config)}
	b.trackers[namespace] = t
	l := &listener{bound: b, tracker: t.Tracker, announced: late}
	t.following = b.monitor.Watches.Follow(b.query(namespace), l)
}

// leave stops watching a namespace. For the hook, its objects are deleted.
func (b *bound) leave(namespace string) {
	b.mu.Lock()
	t := b.trackers[namespace]
	delete(b.trackers, namespace)
	b.mu.Unlock()
	if t == nil {
		return
	}
	t.following.Stop()
	changes, _ := t.Reset(b.monitor.ctx, nil) // reportFilter reads the error
	b.reportFilter()
	b.announce(changes)
	b.mu.Lock()
	b.base = sum(b.base, t.Counts())
	b.mu.Unlock()
}

func (b *bound) query(namespace string) follow.Query {
	q := follow.Query{Mapping: b.mapping, Namespace: namespace}
	if b.config.Labels != nil {
		q.Labels = b.config.Labels.String()
	}
	if len(b.config.Names) == 1 {
		q.Name = b.config.Names[0]
	}
	return q
}

// wait waits until the objects of all namespaces are known.
func (b *bound) wait(ctx context.Context) error {
	if b.namespaces != nil {
		if err := b.namespaces.Wait(ctx); err != nil {
			return b.wrapError(fmt.Errorf("namespaces: %w", err))
		}
	}
	for _, t := range b.parts() {
		if err := t.following.Wait(ctx); err != nil {
			return b.wrapError(err)
		}
	}
	return nil
}

func (b *bound) parts() []*tracked {
	b.mu.Lock()
	defer b.mu.Unlock()
	all := make([]*tracked, 0, len(b.trackers))
	for _, namespace := range slices.Sorted(maps.Keys(b.trackers)) {
		all = append(all, b.trackers[namespace])
	}
	return all
}

// snapshot returns the current objects of the binding.
func (b *bound) snapshot() (snapshot.Snapshot, error) {
	all := snapshot.Snapshot{}
	for _, t := range b.parts() {
		part, err := t.Snapshot()
		if err != nil {
			return nil, err
		}
		all = append(all, part...)
	}
	all.Sort()
	return all, nil
}

// counts returns the changes since the start, and those since the last run of the hook.
func (b *bound) counts() (all, fresh snapshot.Counts) {
	parts := b.parts()
	b.mu.Lock()
	defer b.mu.Unlock()
	all = b.base
	for _, t := range parts {
		all = sum(all, t.Counts())
	}
	return all, snapshot.Counts{
		Added:    all.Added - b.seen.Added,
		Modified: all.Modified - b.seen.Modified,
		Deleted:  all.Deleted - b.seen.Deleted,
	}
}

func (b *bound) markRun() {
	all, _ := b.counts()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.seen = all
}

func sum(a, b snapshot.Counts) snapshot.Counts {
	return snapshot.Counts{Added: a.Added + b.Added, Modified: a.Modified + b.Modified, Deleted: a.Deleted + b.Deleted}
}

// stop stops all watches of the binding. It returns when they have ended.
func (b *bound) stop() {
	b.mu.Lock()
	b.stopped = true
	parts := b.trackers
	namespaces := b.namespaces
	b.trackers = nil
	b.namespaces = nil
	b.mu.Unlock()
	if namespaces != nil {
		namespaces.Stop()
	}
	for _, t := range parts {
		t.following.Stop()
	}
}

// announce triggers the hook with changes.
func (b *bound) announce(changes []snapshot.Change) {
	if len(changes) == 0 {
		return
	}
	triggers := make([]hook.Trigger, len(changes))
	for i, c := range changes {
		c.Seen = b.monitor.clock().Now()
		triggers[i] = hook.Changed(b.config.Name, c)
	}
	b.monitor.call(hook.Pending{Hook: b.hook, Triggers: triggers})
}

// reportFilter reports a change of the filter's error. The trackers keep the errors of their objects.
func (b *bound) reportFilter() {
	b.filterMu.Lock()
	defer b.filterMu.Unlock()
	var failures []error
	for _, t := range b.parts() {
		failures = append(failures, t.Err())
	}
	text := ""
	err := errors.Join(failures...)
	if err != nil {
		err = &hook.Error{Hook: b.hook.ID, Err: err}
		text = err.Error()
	}
	isStopped := b.monitor.ctx.Err() != nil
	if text == b.filterError || isStopped || b.monitor.FilterChanged == nil {
		return
	}
	b.filterError = text
	b.monitor.FilterChanged(b.hook, b.config.Name, err)
}

// wrapError adds the hook and the binding to an error.
func (b *bound) wrapError(err error) error {
	return &hook.Error{Hook: b.hook.ID, Err: fmt.Errorf("binding %q: %w", b.config.Name, err)}
}

// listener passes the changes of a watch to a tracker.
type listener struct {
	bound     *bound
	tracker   *snapshot.Tracker
	announced bool // whether a Reset triggers the hook
}

func (l *listener) Reset(bodies []map[string]any) {
	changes, _ := l.tracker.Reset(l.bound.monitor.ctx, bodies) // reportFilter reads the error
	l.bound.reportFilter()
	if l.announced {
		l.bound.announce(changes)
	}
	l.announced = true
}

func (l *listener) Set(body map[string]any) {
	change, _ := l.tracker.Set(l.bound.monitor.ctx, body) // reportFilter reads the error
	l.bound.reportFilter()
	if change != nil {
		l.bound.announce([]snapshot.Change{*change})
	}
}

func (l *listener) Remove(ref object.Ref) {
	change := l.tracker.Remove(ref)
	l.bound.reportFilter()
	if change != nil {
		l.bound.announce([]snapshot.Change{*change})
	}
}

// followNamespaces watches the namespaces that match the binding's labels.
func (b *bound) followNamespaces(late bool) {
	q := follow.Query{Mapping: b.monitor.namespaceKind, Labels: b.config.NamespaceLabels.String(), MetadataOnly: true}
	b.namespaces = b.monitor.Watches.Follow(q, &namespaceWatch{bound: b, late: late})
}

// namespaceWatch watches the objects in all namespaces whose labels match.
type namespaceWatch struct {
	bound *bound
	names []string
	late  bool
}

func (c *namespaceWatch) Reset(bodies []map[string]any) {
	var names []string
	for _, body := range bodies {
		names = append(names, object.RefOf(body).Name)
	}
	for _, name := range c.names {
		if !slices.Contains(names, name) {
			c.leave(name)
		}
	}
	for _, name := range names {
		c.bound.follow(name, c.late)
	}
	c.names = names
	c.late = true
}

func (c *namespaceWatch) Set(body map[string]any) {
	name := object.RefOf(body).Name
	if !slices.Contains(c.names, name) {
		c.names = append(c.names, name)
		c.bound.follow(name, true)
	}
}

func (c *namespaceWatch) Remove(ref object.Ref) {
	c.names = slices.DeleteFunc(c.names, func(name string) bool { return name == ref.Name })
	c.leave(ref.Name)
}

// leave stops watching a namespace, unless the binding also selects it by name.
func (c *namespaceWatch) leave(name string) {
	if !slices.Contains(c.bound.config.Namespaces, name) {
		c.bound.leave(name)
	}
}
