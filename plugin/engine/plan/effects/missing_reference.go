package effects

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// need is an object, or one of its keys, that a Pod can't start without.
type need struct {
	ref object.Ref
	key string
}

// listNeeds omits optional references. It omits pull secrets too, since a Pod starts without them
// if the node can pull its image.
func listNeeds(user object.Ref, body map[string]any) []need {
	var out []need
	for _, r := range links.Find(user, body) {
		if r.IsOptional || !isNeed(r.Row) {
			continue
		}
		if len(r.Keys) == 0 {
			r.Keys = []string{""}
		}
		for _, key := range r.Keys {
			out = append(out, need{r.Target, key})
		}
	}
	return out
}

func isNeed(r *links.Row) bool { return r.IsContent() || r.Use == links.AsAccount }

func (n need) isMetBy(body map[string]any) bool {
	return body != nil && (n.key == "" || links.HasKey(body, n.key))
}

// findMissingReferences checks all needs of the workloads that get new Pods. For other workloads,
// it checks the keys that the plan removes.
func findMissingReferences(ctx context.Context, cv *clusterView) []finding {
	cv.readNeedsAhead(ctx)
	var out []finding
	for _, c := range cv.ListChanges() {
		switch {
		case c.StartsPods():
			out = append(out, cv.checkNeeds(ctx, c)...)
		case c.Is(kinds.ConfigMap, kinds.Secret) && c.IsEdit():
			out = append(out, cv.checkRemovedKeys(ctx, c)...)
		}
	}
	return append(out, cv.checkLostHooks(ctx)...)
}

// readNeedsAhead sends the requests of checkNeeds together. The view keeps each answer and each error.
func (cv *clusterView) readNeedsAhead(ctx context.Context) {
	needed := sets.New[object.Ref]()
	for _, c := range slice.Filter(cv.ListChanges(), (*view.Change).StartsPods) {
		for _, n := range listNeeds(c.Ref, c.After) {
			if !cv.isProvided(n.ref) && cv.FindPlanned(n.ref) == nil {
				needed.Insert(n.ref)
			}
		}
	}
	_ = cluster.ForEach(needed.UnsortedList(), func(_ int, ref object.Ref) error {
		_, err := cv.FindLive(ctx, ref)
		return err
	})
}

// isProvided reports whether the cluster or a hook creates an object that stays.
func (cv *clusterView) isProvided(ref object.Ref) bool {
	return kinds.IsInjected(ref) || cv.lastingHooks[ref] != nil
}

// checkNeeds returns one finding for all missing objects and keys of a workload.
func (cv *clusterView) checkNeeds(ctx context.Context, c *view.Change) []finding {
	var out []finding
	var missing, copied []string
	old := sets.New(listNeeds(c.Ref, c.Before)...)
	seen := sets.New[string]()
	for _, n := range listNeeds(c.Ref, c.After) {
		isExpected := func(holder map[string]any) bool {
			return cv.creators.mayCreate(n, holder, !old.Has(n)) || (holder == nil && cv.creators.maySync(c, n.ref))
		}
		text, err := cv.describeMissing(ctx, n, isExpected)
		switch {
		case err != nil:
			out = append(out, notChecked(c.Ref, "missing references", err))
		case text == "" || seen.Has(text):
		case cv.mayBeCopied(ctx, n.ref):
			copied = append(copied, text)
		default:
			missing = append(missing, text)
		}
		seen.Insert(text)
	}
	if len(copied) > 0 {
		out = append(out, inform(c.Ref, "only starts when a controller has copied %s into its new namespace", wording.List(copied, maxNames)))
	}
	if len(missing) == 0 {
		return out
	}
	return append(out, describeNeeds(c.Ref, missing).noteIf(kinds.IsIdle(c.After) || c.CountPodsAfter() == 0))
}

// mayBeCopied reports whether the platform may add a missing object to a Namespace that the run creates.
func (cv *clusterView) mayBeCopied(ctx context.Context, ref object.Ref) bool {
	isOfRun := cv.FindPlanned(ref) != nil || cv.hooks[ref] != nil
	return !isOfRun && cv.Creates(newRef(kinds.Namespace, "", ref.Namespace)) && cv.MayExistAnywhere(ctx, ref)
}

func describeNeeds(user object.Ref, missing []string) finding {
	return cannotStart(user, "neither the cluster nor the plan has "+wording.List(missing, maxNames)).dangerIf(true)
}

func (n need) String() string {
	if n.key == "" {
		return n.ref.Kind + " " + n.ref.Name
	}
	return fmt.Sprintf("the key %s of %s %s", n.key, n.ref.Kind, n.ref.Name)
}

// describeMissing returns "" if a need is met after the plan, or may be. isExpected gets the object
// that lacks the key, or nil.
func (cv *clusterView) describeMissing(
	ctx context.Context, n need, isExpected func(holder map[string]any) bool,
) (string, error) {
	if cv.isProvided(n.ref) {
		return "", nil
	}
	if cv.losesHook(n.ref) && !isExpected(nil) {
		return describeLostHook(n.ref), nil
	}
	o := cv.FindPlanned(n.ref)
	c := cv.FindChange(n.ref)
	isOmitted := cv.omitted[o]
	isUnwritten := o != nil && c == nil && !isOmitted && (o.Op != plan.OpNone || o.Strategy.LeftAlone())
	if isUnwritten && (o.Live == nil || n.isMetBy(o.Desired.Body)) {
		return "", nil // the plan shows that it waits for the object, or can't write it
	}
	holder, err := cv.FindAfter(ctx, n.ref)
	if c == nil && cv.FindKnown(n.ref) != nil && !n.isMetBy(holder) { // a controller may have added the key
		holder, err = cv.FindLive(ctx, n.ref)
	}
	switch {
	case n.isMetBy(holder):
		return "", nil
	case isOmitted && n.isMetBy(o.Desired.Body):
		return n.String() + " (not selected)", nil
	case (c == nil || !n.isMetBy(c.Before)) && isExpected(holder):
		return "", nil
	case holder == nil:
		return need{ref: n.ref}.String(), err
	}
	return n.String(), err
}

// checkRemovedKeys finds the unchanged workloads and the Pods of others that need a removed key.
func (cv *clusterView) checkRemovedKeys(ctx context.Context, config *view.Change) []finding {
	isRemoved := func(n need) bool { return n.isMetBy(config.Before) && !n.isMetBy(config.After) }
	isRemovedKey := func(key string) bool { return isRemoved(need{config.Ref, key}) }
	if !slices.ContainsFunc(cv.changedKeys[config]().UnsortedList(), isRemovedKey) {
		return nil
	}
	var out []finding
	index, err := cv.needs.Get(config.Ref.Namespace, func() (map[object.Ref]map[object.Ref][]need, error) {
		pods, err := cv.ListSettingUsers(ctx, config.Ref.Namespace, view.Active)
		return cv.indexNeeds(config.Ref.Namespace, pods), err
	})
	users := index[config.Ref]
	if err != nil {
		out = append(out, notChecked(config.Ref, "Pods that need its removed keys", err))
	}
	for _, user := range sortRefs(users) {
		var missing []string
		for _, n := range users[user] {
			if isRemoved(n) {
				missing = append(missing, n.String())
			}
		}
		if len(missing) > 0 {
			out = append(out, describeNeeds(user, missing).causedBy(config))
		}
	}
	return out
}

// indexNeeds returns the needs of the workloads that get no new Pods, by the needed object and the
// workload. Each need occurs once.
func (cv *clusterView) indexNeeds(namespace string, pods []view.Pod) map[object.Ref]map[object.Ref][]need {
	users := map[object.Ref][]need{}
	for _, p := range pods {
		users[p.Owner] = listNeeds(newRef(kinds.Pod, namespace, ""), p.Object)
	}
	for _, ref := range cv.ListKnownWorkloads(namespace) {
		users[ref] = listNeeds(ref, cv.FindKnown(ref))
	}
	index := map[object.Ref]map[object.Ref][]need{}
	for user, needs := range users {
		c := cv.FindChange(user)
		if user.Kind == kinds.Job.Kind || (c != nil && (c.After == nil || c.StartsPods())) {
			continue
		}
		seen := sets.New[need]()
		for _, n := range needs {
			if index[n.ref] == nil {
				index[n.ref] = map[object.Ref][]need{}
			}
			if !seen.Has(n) {
				index[n.ref][user] = append(index[n.ref][user], n)
			}
			seen.Insert(n)
		}
	}
	return index
}
