package schedule

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// Kind is the kind of a node.
type Kind string

// The kinds of nodes.
const (
	Root        Kind = "root"
	Module      Kind = "module"
	Application Kind = "application"
)

const (
	// RootName is the name of the root node, the platform.
	RootName = "global"
	// ApplicationOrder is the order of all applications. It is higher than that of the
	// modules that the platform needs to work.
	ApplicationOrder = 999
)

// Node is a declared module or application.
type Node struct {
	Kind Kind
	Name string
	// Version has the form vMAJOR.MINOR.PATCH. Constraints on a module without a version
	// are unchecked.
	Version string
	Order   int
	// Requirements come from package.yaml. Only modules can be required.
	Requirements bundle.Requirements
	// Disabled is the reason why a module isn't enabled, or "" if it is.
	Disabled string
	// Installed means that this version of an application runs already.
	Installed bool
}

// ClusterInfo has the properties of the cluster.
type ClusterInfo struct {
	// Kubernetes and Deckhouse are versions. If a version is "", constraints on it are
	// unchecked.
	Kubernetes, Deckhouse string
	// Bootstrapped reports whether the cluster is up. Before that, no new application is
	// scheduled.
	Bootstrapped bool
}

// State is the state of a node.
type State string

// The states of nodes.
const (
	// Idle nodes aren't enabled, or wait for others.
	Idle State = "idle"
	// Scheduled nodes are running.
	Scheduled State = "scheduled"
	// Active nodes have run successfully.
	Active State = "active"
)

// node is a Node with its current state.
type node struct {
	Node
	decision  Decision
	effective int
	state     State
	reason    string // reason of the last Run event
	// reported is the last decision that an event reported. It is nil before the first event.
	reported *Decision
	// seen holds the versions of its modules when it was last scheduled.
	seen string
}

// edge is a dependency that affects the order.
type edge struct {
	name     string
	optional bool
	wanted   bundle.Constraint
}

// edges lists the dependencies of a node in the graph.
func (n *Node) edges() []edge {
	var all []edge
	for _, m := range n.Requirements.Mandatory {
		all = append(all, edge{m.Name, false, m.Constraint})
	}
	for _, m := range n.Requirements.Conditional {
		all = append(all, edge{m.Name, true, m.Constraint})
	}
	return all
}

// gates lists the modules that affect only the decision, not the order.
func (n *Node) gates() []string {
	var all []string
	for _, groups := range [][]bundle.ModuleGroup{n.Requirements.AnyOf, n.Requirements.NoneOf} {
		for _, g := range groups {
			for _, m := range g.Modules {
				all = append(all, m.Name)
			}
		}
	}
	return all
}

// CycleError means that a node would depend on itself.
type CycleError struct {
	// Path starts and ends with the same name.
	Path []string
}

// Error shows the path.
func (e *CycleError) Error() string {
	return "requirements form a cycle: " + strings.Join(e.Path, " → ")
}
