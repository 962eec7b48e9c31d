package run

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// adviseOnRest returns a line with the command that applies the manifests without an obstacle, if there are any.
func (a *Apply) adviseOnRest() []string {
	loaded := a.conn.loaded
	policy := a.options.Plan
	isSelection := !policy.Only.Empty() || len(policy.Except) > 0
	if a.own.Saved != nil || isSelection || !loaded.File.DescribesProject || !a.isStopped() {
		return nil
	}
	rest := findUnobstructed(a.Review(), loaded.File.Dependencies())
	if len(rest) == 0 {
		return nil
	}
	arguments := append(strings.Fields(a.options.Operation), strings.Join(rest, ","))
	if loaded.Source.Environment != "" {
		arguments = append(arguments, "-e", loaded.Source.Environment)
	}
	overrides, hasValues := a.current.files.spellOverrides(rest)
	verb := "run"
	if hasValues {
		verb = "fill in the same values, and run"
	}
	command := a.conn.lookup.Commands().Plugin(slices.Concat(arguments, overrides, a.own.Flags)...)
	return []string{fmt.Sprintf("To apply only %s, %s: %s", wording.List(rest, maxRefusals), verb, command)}
}

// findUnobstructed returns the changed manifests that have no obstacle, and that come after no manifest with one.
func findUnobstructed(p *plan.Review, dependencies map[string][]string) (rest []string) {
	obstructed := sets.New[string]()
	for _, o := range p.Obstacles.Lasting() {
		if len(o.Manifests) == 0 && len(o.CausedBy) == 0 {
			return nil
		}
		obstructed.Insert(o.Manifests...)
	}
	graph, err := order.ForPlan(p.Objects, p.Rules)
	if err != nil { // the run can't say what comes after what
		return nil
	}
	for count := 0; count < len(obstructed); {
		count = len(obstructed)
		for name, earlier := range dependencies {
			if obstructed.HasAny(earlier...) {
				obstructed.Insert(name)
			}
		}
		obstructed.Insert(listFollowers(p.Plan, graph, obstructed)...)
	}
	changed := p.FindChangedManifests()
	for _, m := range p.Manifests {
		if changed.Has(m.Name) && !obstructed.Has(m.Name) {
			rest = append(rest, m.Name)
		}
	}
	return rest
}

// listFollowers returns the manifests with a change that needs a change of other manifests. That includes an object
// that gives up its host or its volume for one of theirs.
func listFollowers(p *plan.Plan, graph order.Graph, others sets.Set[string]) (followers []string) {
	isMissed := func(o *plan.Object) bool { return o.Op != plan.OpNone && others.Has(o.Manifest) }
	known := map[int]bool{}
	var needsMissed func(node int) bool
	needsMissed = func(node int) bool {
		if _, isKnown := known[node]; !isKnown {
			known[node] = slices.ContainsFunc(graph.Nodes[node].After, func(e order.Edge) bool {
				isObject := e.On < len(p.Objects)
				return e.Hard && ((isObject && isMissed(p.Objects[e.On])) || needsMissed(e.On))
			})
		}
		return known[node]
	}
	for i, o := range p.Objects {
		partners := slices.Concat(o.Handover.Successors, o.Handover.Claimants)
		if o.Op.Writes() && (needsMissed(i) || slices.ContainsFunc(partners, isMissed)) {
			followers = append(followers, o.Manifest)
		}
	}
	return followers
}

// spellOverrides returns the flags of the overrides that some manifests use. A value may be secret, so the user must
// fill it in.
func (f *builtFiles) spellOverrides(manifests []string) (arguments []string, hasValues bool) {
	for _, item := range f.conn.loaded.Overrides.Items() {
		isUser := func(manifest string) bool { return slices.Contains(f.listOverrides(manifest), item) }
		value := item.Key
		switch {
		case item.Flag != override.FlagVar && !slices.ContainsFunc(manifests, isUser):
			continue
		case item.IsValue():
			value += "=VALUE"
			hasValues = true
		case item.Flag == override.FlagImage:
			value += "=" + item.Value
		}
		arguments = append(arguments, "--"+item.Flag, value)
	}
	return arguments, hasValues
}
