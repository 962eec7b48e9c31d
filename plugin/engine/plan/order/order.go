package order

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Need is the state that the earlier node of an edge must reach.
type Need int

// Needs, the weakest first.
const (
	// NeedApplied means that the object was written, or its deletion was requested.
	NeedApplied Need = iota
	// NeedHalfway means that a workload has as many ready new Pods as old ones.
	NeedHalfway
	// NeedReady means that the object is ready or deleted. A readiness rule can open the edge
	// earlier, see readiness.Verdict.Unblock.
	NeedReady
	// NeedDone means that the object is ready. Nothing opens the edge earlier.
	NeedDone
)

// Edge orders a node after another one.
type Edge struct {
	// On is the node that comes first.
	On   int
	Need Need
	// Hard edges pass on failures: if On fails, the later node is skipped. A soft edge
	// opens as soon as On has any outcome.
	Hard bool
	// Origin decides which edges stay if there is a cycle.
	Origin Origin
	// Delay is the time between the need and the opening of the edge.
	Delay time.Duration
	// Why names the reason from the later node's view: "its namespace".
	Why string
}

// IsLoose reports whether the edge is only a preference. The later object doesn't depend on the
// earlier one.
func (e Edge) IsLoose() bool { return e.Origin == Preferred && !e.Hard && e.Need == NeedApplied }

// Origin is the source of an edge.
type Origin int

// Origins.
const (
	// Required means that the later object can't work without the earlier one.
	Required Origin = iota
	// Preferred is the built-in order of kinds. The user's order overrides it.
	Preferred
	// Asked is the user's order.
	Asked
)

// Node is an object or a group. A group between m objects and n later ones needs m+n
// edges instead of m×n.
type Node struct {
	// Object is the index of the object in the input; -1 for a group.
	Object int
	// Group names a group; empty for objects.
	Group string
	// DryRunFor is nil unless the group stands for the repeated dry run of an object. It has the index of that object.
	DryRunFor *int
	After     []Edge
}

// Graph is the order of a run. Node i is object i, and groups follow the objects. A node
// may start as soon as its own edges are open.
type Graph struct {
	Nodes []Node
	// Sequence lists the indexes of the objects in an order that the graph allows. Free
	// objects keep the order of the input.
	Sequence []int
	// Warnings are about change rules without an effect.
	Warnings []object.Mistake
	// objects is the input.
	objects []*Object
}

// Object is one object of a run.
type Object struct {
	Ref object.Ref
	// Manifest is the name of the object's manifest.
	Manifest string
	// Body is the desired object, or the live object if no file has it.
	Body map[string]any
	// IsRemovedFromFiles means that no file has the object. Deleted means that the run deletes it.
	IsRemovedFromFiles, Deleted bool
	// IsInOtherManifest objects aren't written, because another manifest has them too. Nothing
	// waits for them.
	IsInOtherManifest bool
	Handover          plan.Handover
	// FollowsDryRuns is set for the settings of a workload whose dry run is repeated.
	FollowsDryRuns bool
	// RestartSources are the settings for which the run restarts a workload.
	RestartSources []object.Ref
	// BlocksNothing and HasFinalizedObjects are those of plan.Object.
	BlocksNothing, HasFinalizedObjects bool
}

// isDeletedLast reports whether the run deletes an object after all writes.
func (o *Object) isDeletedLast() bool {
	return o.Deleted && !o.Handover.StopsFirst() && !o.Handover.GoesFirst()
}

// listChanges returns the changes that change rules can match.
func listChanges(objects []*Object) []rules.Change {
	var out []rules.Change
	for i, o := range objects {
		if !o.IsInOtherManifest {
			out = append(out, rules.Change{Object: i, Ref: o.Ref, Body: o.Body, Deleting: o.IsRemovedFromFiles})
		}
	}
	return out
}

// New finds the order of the objects of a run. It follows from their kinds, from their kapp
// annotations for change groups and rules, and from the bindings in changes, which may be
// nil. Deletions have the reverse order and come last. The error is a *CycleError, or names
// an invalid annotation.
func New(objects []*Object, changes *rules.Config) (Graph, error) {
	asked, err := rules.ChangeOrderOf(changes, listChanges(objects))
	if err != nil {
		return Graph{}, err
	}
	return orderBy(objects, orderRules(), asked)
}

// orderRule adds edges for one reason. It is called for the objects that stay, and again
// for the deleted ones. It adds edges as if all were created, and orderSide reverses those
// between deletions.
type orderRule struct {
	name string
	add  func(*orderSide)
}

// orderRules lists the built-in rules. Each adds at most a few edges per object.
func orderRules() []orderRule {
	return []orderRule{
		{"namespaces", afterNamespace},
		{"definitions", afterDefinition},
		{"repositories", afterRepository},
		{"storage", afterStorage},
		{"configuration", afterConfiguration},
		{"access", afterAccess},
		{"references", afterReferences},
		{"backends", afterBackends},
		{"webhooks", afterWebhooks},
		{"traffic", afterTrafficTargets},
	}
}

func orderBy(objects []*Object, rules []orderRule, asked rules.ChangeOrder) (Graph, error) {
	g := &Graph{objects: objects, Nodes: make([]Node, len(objects), len(objects)+64)}
	stay := newOrderSide(g, false)
	leave := newOrderSide(g, true)
	for i, o := range objects {
		g.Nodes[i].Object = i
		switch {
		case o.IsInOtherManifest: // others wait for the object of the other manifest
		case o.IsRemovedFromFiles && (o.Handover.StopsFirst() || o.Handover.GoesFirst()): // see handovers.go
		case o.IsRemovedFromFiles:
			leave.add(i, o)
		default:
			stay.add(i, o)
		}
	}
	for _, side := range []*orderSide{stay, leave} {
		for _, rule := range rules {
			rule.add(side)
		}
	}
	deletionsLast(g, stay, leave)
	afterRivals(g, stay)
	afterGovernors(g, stay)
	addChangeOrder(g, asked)
	afterFinalizers(leave)
	afterNewAddresses(stay)
	addDryRuns(g, stay)
	if (slices.ContainsFunc(objects, hasWaits) || slices.ContainsFunc(objects, needsController)) && !g.isAcyclic() {
		g.breakCycles()
	}
	g.stopRivalsLate()
	sequence, err := g.sort()
	if err != nil {
		return Graph{}, fmt.Errorf("order the objects: %w", err)
	}
	g.Sequence = sequence
	g.Warnings = asked.Warnings
	return *g, nil
}

// deletionsLast lets deletions wait until every other object is ready.
func deletionsLast(g *Graph, stay, leave *orderSide) {
	if len(stay.members) == 0 || len(leave.members) == 0 {
		return
	}
	gate := g.addGroup("all applied objects")
	for _, i := range stay.members {
		g.Nodes[gate].After = append(g.Nodes[gate].After, Edge{
			On:    i,
			Need:  NeedDone,
			Delay: findDrainTime(g.objects[i]),
			Why:   "deletions come last",
		})
	}
	for _, i := range leave.members {
		g.Nodes[i].After = append(g.Nodes[i].After, Edge{On: gate, Need: NeedReady, Why: "deletions come last"})
	}
}

func (g *Graph) addGroup(name string) int {
	g.Nodes = append(g.Nodes, Node{Object: -1, Group: name})
	return len(g.Nodes) - 1
}

func (g *Graph) name(i int) string {
	at := g.Nodes[i].Object
	if at >= 0 {
		return g.objects[at].Ref.String()
	}
	return g.Nodes[i].Group
}

// orderSide is one half of a run: the objects that stay, or the deleted ones.
type orderSide struct {
	graph *Graph
	// reversed swaps the ends of every edge and waits until the later object is deleted.
	reversed bool
	members  []int
	objects  map[int]*Object
	byRef    map[object.Ref]int
	groups   map[string]int
}

func newOrderSide(g *Graph, reversed bool) *orderSide {
	return &orderSide{
		graph:    g,
		reversed: reversed,
		objects:  map[int]*Object{},
		byRef:    map[object.Ref]int{},
		groups:   map[string]int{},
	}
}

func (s *orderSide) add(i int, o *Object) {
	s.members = append(s.members, i)
	s.objects[i] = o
	s.byRef[o.Ref] = i
}

func (s *orderSide) body(i int) map[string]any { return s.objects[i].Body }

// link lets a node wait for e.On.
func (s *orderSide) link(later int, e Edge) {
	if !e.Hard {
		e.Origin = Preferred
	}
	if s.reversed {
		later, e.On = e.On, later
		e.Need = NeedReady
	}
	if later != e.On {
		s.graph.Nodes[later].After = append(s.graph.Nodes[later].After, e)
	}
}

// linkRef lets a node wait for an object, if this side has it.
func (s *orderSide) linkRef(later int, ref object.Ref, e Edge) {
	if at, ok := s.byRef[ref]; ok {
		e.On = at
		s.link(later, e)
	}
}

// linkUnlessCyclic is linkRef, unless the object needs the node. Loose edges don't count, since they give way.
func (s *orderSide) linkUnlessCyclic(later int, ref object.Ref, e Edge) {
	at, found := s.byRef[ref]
	if found && !s.graph.findNeeded(at).Has(later) {
		s.linkRef(later, ref, e)
	}
}

// group returns the node of a group. The first call adds it.
func (s *orderSide) group(name string) int {
	at, ok := s.groups[name]
	if !ok {
		at = s.graph.addGroup(name)
		s.groups[name] = at
	}
	return at
}

// listEarlier returns the objects that the table of links puts before an object.
func (s *orderSide) listEarlier(i int) []object.Ref {
	return links.ListTargets(s.objects[i].Ref, s.body(i), func(l links.Link) bool { return l.Orders })
}
