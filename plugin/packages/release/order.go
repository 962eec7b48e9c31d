package release

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// stageOrder is the order of the objects in a stage.
type stageOrder struct {
	graph order.Graph
	// groups are the names of nodes that the rules have added. Their indices in the graph
	// start at first. external are the objects that some of these nodes wait for.
	first    int
	groups   []string
	external map[string]nelm.External
	warnings []string
}

// orderer adds the rules from annotations to the default order of a plan.
type orderer struct {
	stageOrder
	plan            *plan.Plan
	rules           map[object.Ref]nelm.Rules
	requireAllReady bool
	links           []order.Link
}

// orderStage orders the objects of a stage: by weight, then by their dependencies, then by the
// default order of kinds. Dependencies that form a cycle are ignored with a warning.
func orderStage(p *plan.Plan, rules map[object.Ref]nelm.Rules, requireAllReady bool) (stageOrder, error) {
	base, err := order.ForPlan(p.Objects, nil)
	if err != nil {
		return stageOrder{}, err
	}
	r := &orderer{plan: p, rules: rules, requireAllReady: requireAllReady}
	r.graph = base
	r.first = len(base.Nodes)
	r.external = map[string]nelm.External{}
	r.byWeight()
	r.addExternals()
	sure := len(r.links)
	r.addDependencies()
	r.orderDeletions()
	graph, err := base.WithLinks(r.groups, r.links)
	var circle *order.CycleError
	if errors.As(err, &circle) {
		r.warnings = append(r.warnings, "the dependency annotations are ignored: "+circle.Error())
		graph, err = base.WithLinks(r.groups, r.links[:sure])
	}
	r.graph = graph
	return r.stageOrder, err
}

// addGroup adds a node without an object and returns its index.
func (r *orderer) addGroup(name string) int {
	r.groups = append(r.groups, name)
	return r.first + len(r.groups) - 1
}

func (r *orderer) link(later int, e order.Edge) {
	r.links = append(r.links, order.Link{Later: later, Edge: e})
}

// edgeAfter returns an edge to an object that must be done first. An unchanged object needn't
// be ready, unless requireAllReady is set.
func (r *orderer) edgeAfter(i int, why string) order.Edge {
	o := r.plan.Objects[i]
	e := order.Edge{On: i, Need: order.NeedDone, Hard: true, Why: why}
	if !o.Op.Writes() && !r.requireAllReady {
		e.Need = order.NeedApplied
		e.Hard = false
	}
	if r.rules[o.Ref].FailMode != nelm.FailAtOnce {
		e.Hard = false
	}
	return e
}

// byWeight adds a node between each weight and the next one, which waits for the lower
// weight.
func (r *orderer) byWeight() {
	byWeight := map[int][]int{}
	for i, o := range r.plan.Objects {
		if !o.IsRemovedFromFiles() && !r.rules[o.Ref].Weightless {
			w := r.rules[o.Ref].Weight
			byWeight[w] = append(byWeight[w], i)
		}
	}
	weights := make([]int, 0, len(byWeight))
	for w := range byWeight {
		weights = append(weights, w)
	}
	slices.Sort(weights)
	for k := 0; k+1 < len(weights); k++ {
		gate := r.addGroup("weight " + strconv.Itoa(weights[k]))
		if k > 0 {
			r.link(gate, order.Edge{On: gate - 1, Need: order.NeedReady, Hard: true, Why: "lower weights"})
		}
		for _, i := range byWeight[weights[k]] {
			r.link(gate, r.edgeAfter(i, "its weight is lower"))
		}
		for _, i := range byWeight[weights[k+1]] {
			r.link(i, order.Edge{On: gate, Need: order.NeedReady, Hard: true, Why: "lower weights come first"})
		}
	}
}

// addExternals adds one node for each external object. The objects that depend on it wait for
// that node.
func (r *orderer) addExternals() {
	nodes := map[nelm.External]int{}
	for i, o := range r.plan.Objects {
		for _, e := range r.rules[o.Ref].External {
			e.ID = ""
			node, ok := nodes[e]
			if !ok {
				name := "external object " + e.String()
				if e.Ready {
					name += " to be ready"
				}
				node = r.addGroup(name)
				nodes[e] = node
				r.external[name] = e
			}
			r.link(i, order.Edge{On: node, Need: order.NeedReady, Hard: true, Why: "an object that it depends on"})
		}
	}
}

// addDependencies orders objects after those that their annotations name.
func (r *orderer) addDependencies() {
	for i, o := range r.plan.Objects {
		for _, d := range r.rules[o.Ref].DeployAfter {
			found := false
			for j, other := range r.plan.Objects {
				if i == j || other.IsRemovedFromFiles() || !d.Matches(gvkOf(other), other.Ref.Namespace, other.Ref.Name) {
					continue
				}
				found = true
				e := order.Edge{
					On:   j,
					Need: order.NeedApplied,
					Hard: r.rules[other.Ref].FailMode == nelm.FailAtOnce,
					Why:  "deploy-dependency-" + d.ID,
				}
				if d.Ready {
					e.Need = order.NeedDone
				}
				r.link(i, e)
			}
			if !found {
				r.warn(o, "deploy-dependency-%s has no effect: it matches no other object of the same stage", d.ID)
			}
		}
	}
}

// orderDeletions orders deletions by the annotations of the live objects.
func (r *orderer) orderDeletions() {
	for i, o := range r.plan.Objects {
		if !o.IsRemovedFromFiles() {
			continue
		}
		rules, err := nelm.Read(object.Object{Body: o.Live})
		if err != nil {
			continue // invalid annotations of live objects are ignored
		}
		for _, d := range rules.DeleteAfter {
			for j, other := range r.plan.Objects {
				if i != j && other.IsRemovedFromFiles() && d.Matches(gvkOf(other), other.Ref.Namespace, other.Ref.Name) {
					r.link(i, order.Edge{On: j, Need: order.NeedReady, Why: "delete-dependency-" + d.ID})
				}
			}
		}
	}
}

func (r *orderer) warn(o *plan.Object, format string, args ...any) {
	r.warnings = append(r.warnings, o.Ref.String()+": "+fmt.Sprintf(format, args...))
}

// sorted returns the indices of the objects in the order of their deployment.
func (o stageOrder) sorted(objects []*plan.Object) []int {
	at := make([]int, len(objects))
	for place, i := range o.graph.Sequence {
		at[i] = place
	}
	out := make([]int, len(objects))
	for i := range out {
		out[i] = i
	}
	slices.SortFunc(out, func(a, b int) int { return cmp.Compare(at[a], at[b]) })
	return out
}
