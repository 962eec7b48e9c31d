package schedule

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Reasons for scheduling an application.
const (
	reasonRequirementsMet = "RequirementsMet"
	reasonDependency      = "DependencyChanged"
)

// evaluate decides about all nodes again and returns the resulting events.
func (s *Scheduler) evaluate() []Event {
	s.decideModules()
	s.modules = nil
	for _, n := range s.nodes {
		if n.Kind == Module && n.decision.Enabled() {
			s.modules = append(s.modules, n)
		}
		n.effective = s.effectiveOrder(n, nil)
	}
	s.settleModules()
	var events []Event
	for _, n := range s.nodesInOrder() {
		if n.Kind == Application {
			events = append(events, s.evaluateApplication(n)...)
		}
	}
	return events
}

// evaluateApplication decides about one application, without looking at the others.
func (s *Scheduler) evaluateApplication(n *node) []Event {
	n.decision = s.addModuleReason(n, Decide(n.Requirements, s.clusterInfo, s.enabledModules()))
	if n.Installed {
		n.decision = n.decision.forInstalled()
	}
	n.effective = s.effectiveOrder(n, nil)
	if !s.running {
		return nil
	}
	return s.updateState(n)
}

// addModuleReason adds the reason why a required module isn't enabled, if it is known.
func (s *Scheduler) addModuleReason(n *node, d Decision) Decision {
	if d.Reason != ReasonNotEnabled {
		return d
	}
	for _, m := range n.Requirements.Mandatory { // same order as in Decide, which reports the first one
		module, ok := s.nodes[m.Name]
		if ok && module.Kind == Module && module.decision.Enabled() {
			continue
		}
		if ok && module.Kind == Module && module.decision.Message != "" {
			d.Message += ": " + module.decision.Message
		}
		return d
	}
	return d
}

// decideModules decides which modules are enabled.
func (s *Scheduler) decideModules() {
	s.decideRoot()
	d := moduleDecider{Scheduler: s, declared: map[string]string{}, decided: map[string]bool{}}
	for _, n := range s.nodes {
		if n.Kind == Module && n.Disabled == "" {
			d.declared[n.Name] = n.Version
		}
	}
	for _, n := range s.nodes {
		if n.Kind == Module {
			d.decide(n)
		}
	}
}

// decideRoot enables the root node once the cluster is bootstrapped.
func (s *Scheduler) decideRoot() {
	root := s.nodes[RootName]
	root.decision = Fold(Decision{Kind: Enable}, checkBootstrap(s.clusterInfo))
	root.state = Idle
	if root.decision.Enabled() {
		root.state = Active
	}
}

// moduleDecider decides about each module after its dependencies.
type moduleDecider struct {
	*Scheduler
	// declared has the version of every module that is declared as enabled. The requirements
	// anyOf and noneOf are checked against it, so they need no order.
	declared map[string]string
	decided  map[string]bool
}

func (d *moduleDecider) decide(n *node) {
	if d.decided[n.Name] {
		return
	}
	d.decided[n.Name] = true
	rules := []Decision{{Kind: Enable}}
	if n.Disabled != "" {
		rules[0] = Decision{Kind: Disable, Reason: ReasonModule, Message: n.Disabled}
	}
	rules = append(rules, checkRequirements(n.Requirements, d.clusterInfo, d.enabledFor(n))...)
	n.decision = d.addModuleReason(n, Fold(rules...)).forInstalled()
}

// enabledFor returns the modules that count as enabled for a module: all declared modules, except
// its own dependencies that turned out to be disabled.
func (d *moduleDecider) enabledFor(n *node) map[string]string {
	enabled := maps.Clone(d.declared)
	for _, e := range n.edges() {
		dependency, ok := d.nodes[e.name]
		if !ok || dependency.Kind != Module {
			continue
		}
		d.decide(dependency)
		if !dependency.decision.Enabled() {
			delete(enabled, e.name)
		}
	}
	return enabled
}

// effectiveOrder returns the order of a node, which is at least that of its dependencies.
func (s *Scheduler) effectiveOrder(n *node, above []string) int {
	order := n.Order
	for _, e := range n.edges() {
		d, ok := s.nodes[e.name]
		if ok && d.Kind == Module && !slices.Contains(above, e.name) {
			order = max(order, s.effectiveOrder(d, append(above, n.Name)))
		}
	}
	return order
}

// settleModules marks enabled modules as active, dependencies first. The controller doesn't
// run modules itself.
func (s *Scheduler) settleModules() {
	for _, n := range s.nodesInOrder() {
		if n.Kind == Module {
			n.state = Idle
		}
	}
	for changed := true; changed; {
		changed = false
		for _, n := range s.nodes {
			if n.Kind == Module && n.state == Idle && n.decision.Enabled() && s.areDependenciesActive(n) {
				n.state = Active
				changed = true
			}
		}
	}
}

// areDependenciesActive reports whether all dependencies of a node are active. Conditional
// modules that aren't enabled don't count.
func (s *Scheduler) areDependenciesActive(n *node) bool {
	for _, e := range n.edges() {
		d, ok := s.nodes[e.name]
		if (!ok || d.Kind != Module || !d.decision.Enabled()) && e.optional {
			continue
		}
		if !ok || d.state != Active {
			return false
		}
	}
	return true
}

// mayRun reports whether an enabled application may be scheduled now.
func (s *Scheduler) mayRun(n *node) bool {
	if !n.decision.Enabled() || !s.areDependenciesActive(n) {
		return false
	}
	for _, m := range s.modules {
		if m.effective < n.effective && m.state != Active {
			return false
		}
	}
	return true
}

// updateState updates the state of an application and returns the resulting events.
func (s *Scheduler) updateState(n *node) []Event {
	var events []Event
	wasTakenAway := n.reported != nil && !n.reported.Enabled() && !n.reported.Unchecked
	if n.reported == nil || *n.reported != n.decision {
		reported := n.decision
		n.reported = &reported
		events = append(events, Event{Kind: Decided, Name: n.Name, Decision: reported})
	}
	switch {
	case !n.decision.Enabled() && n.decision.Unchecked: // it waits, and an earlier version keeps its objects
	case !n.decision.Enabled():
		if !wasTakenAway {
			events = append(events, Event{
				Kind:     TakeAway,
				Name:     n.Name,
				Reason:   n.decision.Reason,
				Decision: n.decision,
			})
		}
		n.state = Idle
		n.reason = ""
		n.Installed = false
	case n.state == Idle && s.mayRun(n):
		events = append(events, s.schedule(n, reasonRequirementsMet))
	case n.state != Idle && n.seen != s.moduleVersions(n):
		events = append(events, s.schedule(n, reasonDependency))
	}
	return events
}

func (s *Scheduler) schedule(n *node, reason string) Event {
	n.seen = s.moduleVersions(n)
	n.state = Scheduled
	n.reason = reason
	n.Installed = true
	return Event{Kind: Run, Name: n.Name, Reason: reason, Decision: n.decision}
}

// moduleVersions returns the versions of an application's modules. If they change, the
// application runs again.
func (s *Scheduler) moduleVersions(n *node) string {
	var text strings.Builder
	for _, e := range n.edges() {
		d, ok := s.nodes[e.name]
		if ok && d.Kind == Module && d.decision.Enabled() {
			fmt.Fprintf(&text, "%s=%s\n", e.name, d.Version)
		}
	}
	return text.String()
}
