package schedule

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// EventKind is what the caller must do for an application.
type EventKind string

// The kinds of events.
const (
	// Decided reports a changed Decision.
	Decided EventKind = "decided"
	// Run asks the caller to configure, enable and apply the application, then to call
	// Complete.
	Run EventKind = "schedule"
	// TakeAway asks the caller to uninstall the application and keep the Application
	// object.
	TakeAway EventKind = "disable"
)

// Event tells the caller what to do for an application.
type Event struct {
	Kind EventKind
	Name string
	// Reason says in one or two words why an application runs.
	Reason   string
	Decision Decision
}

// Scheduler holds the dependency graph. It isn't safe for concurrent use.
type Scheduler struct {
	nodes       map[string]*node
	clusterInfo ClusterInfo
	running     bool
	// modules are the enabled modules as of the last evaluate.
	modules []*node
}

// New returns a paused Scheduler.
func New() *Scheduler {
	root := &node{Node: Node{Kind: Root, Name: RootName}, state: Idle}
	return &Scheduler{nodes: map[string]*node{RootName: root}}
}

// ClusterInfo returns the properties of the cluster and the enabled modules with their versions.
func (s *Scheduler) ClusterInfo() (ClusterInfo, map[string]string) {
	return s.clusterInfo, s.enabledModules()
}

// SetClusterInfo sets the properties of the cluster.
func (s *Scheduler) SetClusterInfo(f ClusterInfo) []Event {
	s.clusterInfo = f
	s.nodes[RootName].Version = f.Deckhouse
	return s.evaluate()
}

// Resume starts to return events.
func (s *Scheduler) Resume() []Event {
	s.running = true
	return s.evaluate()
}

// Pause stops returning events.
func (s *Scheduler) Pause() { s.running = false }

// Put adds or replaces a node. It returns a *CycleError if the node would close a cycle. A
// replaced application is scheduled again.
func (s *Scheduler) Put(n Node) ([]Event, error) {
	if err := s.Check(n); err != nil {
		return nil, err
	}
	added := &node{Node: n, state: Idle}
	s.nodes[n.Name] = added
	if n.Kind == Application { // no other node depends on it
		return s.evaluateApplication(added), nil
	}
	return s.evaluate(), nil
}

// Check returns the error that Put would return, and changes nothing.
func (s *Scheduler) Check(n Node) error {
	old, ok := s.nodes[n.Name]
	if ok && old.Kind != n.Kind {
		return fmt.Errorf("schedule %s %s: a %s with that name already exists", n.Kind, n.Name, old.Kind)
	}
	path := s.findCycle(&n, []string{n.Name})
	if path != nil {
		return &CycleError{Path: path}
	}
	return nil
}

// findCycle returns a path that leads from the first name in path back to it, or nil. n is the
// last node of path.
func (s *Scheduler) findCycle(n *Node, path []string) []string {
	for _, e := range n.edges() {
		next, exists := s.nodes[e.name]
		switch {
		case e.name == path[0]:
			return append(slices.Clone(path), e.name)
		case !exists, slices.Contains(path, e.name): // Check refused other cycles earlier
			continue
		}
		found := s.findCycle(&next.Node, append(slices.Clone(path), e.name))
		if found != nil {
			return found
		}
	}
	return nil
}

// SetModules replaces all modules. A module that would close a cycle counts as disabled,
// and the error names it. The other modules take effect.
func (s *Scheduler) SetModules(modules []Node) ([]Event, error) {
	for name, n := range s.nodes {
		if n.Kind == Module {
			delete(s.nodes, name)
		}
	}
	var refused []string
	for _, m := range slices.SortedFunc(slices.Values(modules), func(a, b Node) int { return cmp.Compare(a.Name, b.Name) }) {
		m.Kind = Module
		err := s.Check(m)
		var cycle *CycleError
		if errors.As(err, &cycle) {
			m.Disabled = err.Error()
			m.Requirements = bundle.Requirements{}
		}
		if err != nil {
			refused = append(refused, err.Error())
		}
		if err != nil && cycle == nil {
			continue
		}
		s.nodes[m.Name] = &node{Node: m, state: Idle}
	}
	events := s.evaluate()
	if len(refused) > 0 {
		return events, fmt.Errorf("modules: %s", strings.Join(refused, "; "))
	}
	return events, nil
}

// Remove deletes a node. There is no TakeAway event for it: the caller uninstalls the
// application.
func (s *Scheduler) Remove(name string) []Event {
	n, ok := s.nodes[name]
	if !ok || n.Kind == Root {
		return nil
	}
	delete(s.nodes, name)
	if n.Kind == Application {
		return nil
	}
	return s.evaluate()
}

// Complete marks a scheduled application as active. For other applications it does nothing.
func (s *Scheduler) Complete(name string) []Event {
	n, ok := s.nodes[name]
	if ok && n.state == Scheduled {
		n.state = Active
		return s.evaluateApplication(n)
	}
	return nil
}

// Again marks an application as scheduled once more, for a run that the caller starts. An idle
// application stays idle.
func (s *Scheduler) Again(name, reason string) {
	n, ok := s.nodes[name]
	if ok && n.Kind == Application && n.state != Idle {
		n.state = Scheduled
		n.reason = reason
	}
}

// nodesInOrder returns the nodes by effective order, then by name.
func (s *Scheduler) nodesInOrder() []*node {
	return slices.SortedFunc(maps.Values(s.nodes), func(a, b *node) int {
		return cmp.Or(cmp.Compare(a.effective, b.effective), cmp.Compare(a.Name, b.Name))
	})
}

// enabledModules maps enabled modules to their versions.
func (s *Scheduler) enabledModules() map[string]string {
	all := map[string]string{}
	for _, n := range s.modules {
		all[n.Name] = n.Version
	}
	return all
}
