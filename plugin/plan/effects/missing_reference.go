package effects

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/workload"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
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
	for _, r := range workload.References(workload.PodSpec(user, body)) {
		isFromTemplate := r.Use == workload.AsVolume && slices.ContainsFunc(listClaimTemplates(body), func(t map[string]any) bool {
			return fields.TextAt(t, "metadata", "name") == r.Parent["name"]
		})
		if r.Optional || r.Use == workload.AsPullSecret || isFromTemplate {
			continue
		}
		if len(r.Keys) == 0 {
			r.Keys = []string{""}
		}
		for _, key := range r.Keys {
			out = append(out, need{object.Ref{Kind: r.Kind, Namespace: user.Namespace, Name: r.Name}, key})
		}
	}
	return out
}

func (n need) isMetBy(body map[string]any) bool {
	return body != nil && (n.key == "" || fields.Get(readData(body), n.key).OK)
}

// findMissingReferences checks all needs of the workloads that get new Pods. For other workloads,
// it checks the keys that the plan removes.
func findMissingReferences(ctx context.Context, w *world) []finding {
	var out []finding
	others := newCreators(w)
	for _, c := range w.changes {
		switch {
		case c.startsPods():
			out = append(out, w.checkNeeds(ctx, c, others)...)
		case c.is(configMapKind, secretKind) && c.isEdit():
			out = append(out, w.checkRemovedKeys(ctx, c)...)
		}
	}
	return out
}

// checkNeeds returns one finding for all missing objects and keys of a workload.
func (w *world) checkNeeds(ctx context.Context, c *change, others *creators) []finding {
	var out []finding
	var missing []string
	for _, n := range listNeeds(c.Ref, c.after) {
		isNew := !slices.Contains(listNeeds(c.Ref, c.before), n)
		switch text, err := w.describeMissing(ctx, n, func(holder map[string]any) bool { return others.mayCreate(n, holder, isNew) }); {
		case err != nil:
			out = append(out, notChecked(c.Ref, "missing references", err))
		case text != "" && !slices.Contains(missing, text):
			missing = append(missing, text)
		}
	}
	if len(missing) == 0 {
		return out
	}
	f := describeNeeds(c.Ref, missing)
	if c.countPodsAfter() == 0 || object.Field(c.after, "spec", "suspend") == true {
		f.severity = plan.SeverityInfo
	}
	return append(out, f)
}

func describeNeeds(user object.Ref, missing []string) finding {
	return warn(user, "can't start new Pods: neither the cluster nor the plan has %s", wording.List(missing, maxNames))
}

func (n need) String() string {
	if n.key == "" {
		return n.ref.Kind + " " + n.ref.Name
	}
	return fmt.Sprintf("the key %s of %s %s", n.key, n.ref.Kind, n.ref.Name)
}

// describeMissing returns "" if a need is met after the plan, or may be. isExpected gets the object
// that lacks the key, or nil.
func (w *world) describeMissing(ctx context.Context, n need, isExpected func(holder map[string]any) bool) (string, error) {
	if isBuiltIn(n.ref) || w.hooks[n.ref] != nil {
		return "", nil
	}
	o, c := w.planned[n.ref], w.changed[n.ref]
	isOmitted := o != nil && slices.Contains(w.plan.Omitted, o)
	if o != nil && c == nil && !isOmitted && (o.Op != plan.OpNone || o.Strategy.LeftAlone()) && (o.Live == nil || n.isMetBy(object.FoldStringData(o.Desired.Body))) {
		return "", nil // the plan shows that it waits for the object, or can't write it
	}
	holder, err := w.findAfter(ctx, n.ref)
	if c == nil && w.known[n.ref] != nil && !n.isMetBy(holder) { // a controller may have added the key
		var live bodies
		live, err = w.listBefore(ctx, n.ref.GroupKind(), n.ref.Namespace)
		holder = live[n.ref]
	}
	switch {
	case n.isMetBy(holder):
		return "", nil
	case isOmitted && n.isMetBy(object.FoldStringData(o.Desired.Body)):
		return n.String() + " (not selected)", nil
	case (c == nil || !n.isMetBy(c.before)) && isExpected(holder):
		return "", nil
	case holder == nil:
		return need{ref: n.ref}.String(), err
	}
	return n.String(), err
}

// isBuiltIn reports whether the cluster, OpenShift or Istio puts an object into every namespace.
func isBuiltIn(ref object.Ref) bool {
	return ref.GroupKind() == accountKind && ref.Name == "default" ||
		ref.GroupKind() == configMapKind && slices.Contains([]string{"kube-root-ca.crt", "openshift-service-ca.crt", "istio-ca-root-cert"}, ref.Name)
}

// checkRemovedKeys finds the unchanged workloads and the Pods of others that need a removed key.
func (w *world) checkRemovedKeys(ctx context.Context, config *change) []finding {
	isRemoved := func(n need) bool { return n.ref == config.Ref && n.isMetBy(config.before) && !n.isMetBy(config.after) }
	if !slices.ContainsFunc(findChangedKeys(config), func(key string) bool { return isRemoved(need{config.Ref, key}) }) {
		return nil
	}
	var out []finding
	users, err := w.listNeedsByUser(ctx, config.Ref.Namespace)
	if err != nil {
		out = append(out, notChecked(config.Ref, "Pods that need its removed keys", err))
	}
	for _, user := range sortRefs(users) {
		var missing []string
		for _, n := range users[user] {
			if isRemoved(n) && !slices.Contains(missing, n.String()) {
				missing = append(missing, n.String())
			}
		}
		if len(missing) > 0 {
			out = append(out, describeNeeds(user, missing).causedBy(config))
		}
	}
	return out
}

// listNeedsByUser returns the needs of the workloads that get no new Pods.
func (w *world) listNeedsByUser(ctx context.Context, namespace string) (map[object.Ref][]need, error) {
	users := map[object.Ref][]need{}
	pods, err := w.listPods(ctx, namespace)
	for _, p := range pods {
		users[p.owner] = listNeeds(newRef(podKind, namespace, ""), p.body)
	}
	for ref, body := range w.known {
		if workload.Is(ref) && ref.Namespace == namespace {
			users[ref] = listNeeds(ref, body)
		}
	}
	for ref := range users {
		if c := w.changed[ref]; ref.Kind == "Job" || c != nil && (c.after == nil || c.startsPods()) {
			delete(users, ref)
		}
	}
	return users, err
}
