package run

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// placeHooks adds the hooks of a release, if it belongs to the manifest. They run before and after all objects of the
// manifest, unless the needs of a helmfile put them in between: pre hooks wait for the needed releases, and dependent
// releases wait for post hooks.
func (s *stage) placeHooks(r releases.Hooked, needs releaseNeeds) {
	before, after := releases.HooksAround(s.Manifest, []releases.Hooked{r})
	own := []builder.Release{r.Release}
	needed := needs.listNeeded(r.Release)
	dependents := needs.listDependents(r.Release)
	for _, hooks := range before {
		if len(needed) == 0 {
			s.addHooks(order.GateBefore(s.Manifest), hooks)
		} else {
			s.addStep(r, hooks, needs.newStep(needed, nil, slices.Concat(own, dependents)))
		}
	}
	for _, hooks := range after {
		switch {
		case s.waits && (len(dependents) > 0 || (len(s.tests) > 0 && s.startsEarly(hooks))): // tests never start early
			s.addStep(r, hooks, needs.newStep(slices.Concat(needed, own), nil, dependents))
		case len(dependents) > 0:
			s.addStep(r, hooks, needs.newStep(needed, own, dependents))
		case s.waits:
			s.addHooks(order.GateBehind(s.Manifest), hooks)
		default: // as in Helm, since the Pods may need these hooks
			s.addHooks(order.GateWritten(s.Manifest), hooks)
		}
	}
}

// startsEarly is false for an upgrade, since a broken release mustn't trigger a migration.
func (s *stage) startsEarly(hooks releases.EventHooks) bool {
	return s.mayStartEarly && hooks.Event == helm.PostInstall
}

// addPostHooks describes the gates of a stage whose hooks wait until objects are ready.
func (s *stage) addPostHooks(all map[string]apply.PostHooks) {
	for gate, hooks := range s.hooks {
		first := hooks[0]
		if !s.waits || (first.Event != helm.PostInstall && first.Event != helm.PostUpgrade) {
			continue
		}
		isEarly := len(slice.Reject(hooks, s.startsEarly)) == 0
		advice := fmt.Sprintf("the %s hooks of release %s wait until its objects are ready: %s. ", first.Event, first.Release, first.Describe())
		switch {
		case isEarly:
			advice += "They also start if its Pods run, and stay unready for two minutes. To start them at once, use --wait=false"
		case s.isWaitDeclared:
			advice += "If its Pods need these hooks, use --wait=false, and remove wait from the manifest"
		default:
			advice += "If its Pods need these hooks, use --wait=false"
		}
		all[gate] = apply.PostHooks{Advice: advice, StartsEarly: isEarly}
	}
}

func (s *stage) addHooks(gate string, hooks releases.EventHooks) {
	s.hooks[gate] = append(s.hooks[gate], hooks)
}

func (s *stage) addStep(r releases.Hooked, hooks releases.EventHooks, step order.Step) {
	name := strings.TrimPrefix(r.Namespace+"/"+r.Name, "/")
	step.Gate = fmt.Sprintf("the %s hooks of release %s in manifest %q", hooks.Event, name, s.Manifest)
	s.Steps = append(s.Steps, step)
	s.addHooks(step.Gate, hooks)
}

// releaseNeeds has all releases of one manifest.
type releaseNeeds []builder.Release

func newReleaseNeeds(manifest string, results []builder.Result) releaseNeeds {
	for _, result := range results {
		if result.Manifest == manifest {
			return result.Releases
		}
	}
	return nil
}

func (all releaseNeeds) listNeeded(r builder.Release) []builder.Release {
	return slice.Filter(all, func(other builder.Release) bool { return slices.Contains(r.Needs, other.Key()) })
}

func (all releaseNeeds) listDependents(r builder.Release) []builder.Release {
	return slice.Filter(all, func(other builder.Release) bool { return slices.Contains(other.Needs, r.Key()) })
}

func (all releaseNeeds) newStep(ready, written, later []builder.Release) order.Step {
	return order.Step{
		Ready:   all.selectObjects(ready),
		Written: all.selectObjects(written),
		Later:   all.selectObjects(later),
	}
}

// selectObjects returns a predicate for the objects of some releases. An exact match wins, because a release without
// a namespace would also match an object of the same name in the namespace of another release.
func (all releaseNeeds) selectObjects(chosen []builder.Release) func(object.Ref) bool {
	ofAll := collectObjects(all)
	ofChosen := collectObjects(chosen)
	return func(ref object.Ref) bool {
		if ofAll.Has(ref) {
			return ofChosen.Has(ref)
		}
		return slices.ContainsFunc(chosen, func(r builder.Release) bool { return releases.HasObject(r, ref) })
	}
}

func collectObjects(all []builder.Release) sets.Set[object.Ref] {
	refs := sets.New[object.Ref]()
	for _, r := range all {
		refs.Insert(r.Objects...)
	}
	return refs
}
