package builder

import (
	"cmp"
	"context"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// LostValue is a live secret value in whose place a workload gets a generated one under another name.
type LostValue struct{ Earlier, Successor links.Setting }

// replacedValue is a setting whose slot another one takes. value is its live value in base64.
type replacedValue struct {
	links.Setting
	value string
}

// liveValues reads the secret values that a release has in the cluster.
type liveValues struct {
	modes
	key helm.Key
	// rendered has the objects and the hooks, and workloads those objects that have Pods.
	rendered  map[object.Ref]map[string]any
	workloads []object.Ref
	// live has the answers so far, and err is the first failed read.
	live map[object.Ref]map[string]any
	err  error
}

func (m modes) newLiveValues(release chart.Release, result *chart.Result) *liveValues {
	l := &liveValues{
		modes:    m,
		key:      helm.Key{Name: release.Name, Namespace: release.Namespace},
		rendered: map[object.Ref]map[string]any{},
		live:     map[object.Ref]map[string]any{},
	}
	for _, o := range listTemplated(result.Objects, result.Hooks) {
		l.rendered[locate(o.Ref(), release.Namespace)] = o.Body
	}
	for _, o := range result.Objects {
		if kinds.IsWorkload(o.Ref()) {
			l.workloads = append(l.workloads, locate(o.Ref(), release.Namespace))
		}
	}
	return l
}

// read returns nil for an object that is missing or forbidden. It takes none of another release, which a kustomization
// may be about to rename.
func (l *liveValues) read(ctx context.Context, ref object.Ref) map[string]any {
	if body, isRead := l.live[ref]; isRead || l.err != nil {
		return body
	}
	version := schema.GroupVersion{Group: ref.Group, Version: cmp.Or(object.GVKOf(l.rendered[ref]).Version, "v1")}
	body, err := l.Cluster.Lookup(ctx, version.String(), ref.Kind, ref.Namespace, ref.Name)
	if !apierrors.IsForbidden(err) { // the plan reports a missing permission
		l.err = err
	}
	if len(body) == 0 || !l.History.HasWritten(l.key, body) {
		body = nil
	}
	l.live[ref] = body
	return body
}

func (l *liveValues) readValue(ctx context.Context, s links.Setting) string {
	return ListSecretValues(l.read(ctx, s.Holder))[s.Key]
}

// complete returns the values that have a live one. For each call it prefers a Secret to the copies in other objects,
// since people rotate a password there, and these to a replaced value.
func (l *liveValues) complete(ctx context.Context, values []randomValue, replaced map[links.Setting]replacedValue) (found []randomValue) {
	inSecret := func(s links.Setting) string {
		if s.Holder.GroupKind() != kinds.Secret {
			return ""
		}
		return l.readValue(ctx, s)
	}
	inAnyObject := func(s links.Setting) string { return l.readValue(ctx, s) }
	inPredecessor := func(s links.Setting) string { return replaced[s].value }
	for _, find := range []func(links.Setting) string{inSecret, inAnyObject, inPredecessor} {
		settled := sets.New[int]()
		for _, v := range values {
			v.live = find(v.Setting)
			if v.live != "" {
				found = append(found, v)
				settled.Insert(v.call)
			}
		}
		values = slice.Reject(values, func(v randomValue) bool { return settled.Has(v.call) })
	}
	return found
}

// findReplaced returns the live values whose slots the new secret values of the release take, by these successors. The
// record tells what the workloads have read, so an unchanged release causes no request.
func (l *liveValues) findReplaced(ctx context.Context, rendered secretValues) map[links.Setting]replacedValue {
	replaced := map[links.Setting]replacedValue{}
	for _, workload := range l.workloads {
		slots := links.Slots{}
		slots.Add(workload, l.rendered[workload], func(ref object.Ref) []string { return listKeys(l.rendered[ref]) })
		if !readsAny(slots, rendered) {
			continue
		}
		for successor, earlier := range slots.FindPredecessors(l.listEarlierSlots(ctx, workload)) {
			if rendered[successor] == "" || l.readValue(ctx, successor) != "" {
				continue
			}
			if value := l.readValue(ctx, earlier); value != "" {
				replaced[successor] = replacedValue{earlier, value}
			}
		}
	}
	return replaced
}

func readsAny(slots links.Slots, values secretValues) bool {
	for _, settings := range slots {
		for s := range settings {
			if values[s] != "" {
				return true
			}
		}
	}
	return false
}

// listEarlierSlots returns the slots of a workload before the run. A new one takes the place of those that leave the chart.
func (l *liveValues) listEarlierSlots(ctx context.Context, workload object.Ref) links.Slots {
	stillRead := links.GroupSettings(workload, l.rendered[workload])
	listEarlierKeys := func(ref object.Ref) []string {
		if applied := l.History.FindApplied(ref); applied != nil {
			return listKeys(applied)
		}
		if stillRead[ref] != nil {
			return listKeys(l.rendered[ref])
		}
		return listKeys(l.read(ctx, ref))
	}
	earlier := map[object.Ref]map[string]any{workload: l.History.FindApplied(workload)}
	if earlier[workload] == nil {
		earlier[workload] = l.read(ctx, workload)
	}
	if earlier[workload] == nil && l.release.patches == nil { // patches may rename all workloads
		for _, ref := range l.History.ListWorkloads(l.key) {
			if l.rendered[ref] == nil && ref.Namespace == workload.Namespace {
				earlier[ref] = l.History.FindApplied(ref)
			}
		}
	}
	slots := links.Slots{}
	for ref, body := range earlier {
		slots.Add(ref, body, listEarlierKeys)
	}
	return slots
}

// listKeys returns the keys of a ConfigMap or a Secret. A record keeps those of stringData apart.
func listKeys(body map[string]any) []string {
	texts, _ := body["stringData"].(map[string]any)
	return slices.AppendSeq(links.ListKeys(body).UnsortedList(), maps.Keys(texts))
}
