package inspect

import (
	"cmp"
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/difference"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// foundChange is the change before a trouble that began at some time. It may be nil.
type foundChange struct {
	*facts.Change
	began time.Time
}

// addChanges names the recent change of each workload in trouble.
func (r *Set) addChanges(ctx context.Context, l statusReader, m facts.ManifestStatus, readPast func() foundPast) {
	own := cmp.Or(m.Record.FieldManager, plan.DefaultFieldManager)
	searches := 0
	for _, o := range listObjects(m) {
		began := o.Since
		if len(o.Warnings) > 0 {
			began = o.Warnings[0].Time
		}
		if began.IsZero() || !kinds.IsWorkload(o.Key.Ref()) {
			continue
		}
		if !r.changes[o.Key].began.Equal(began) {
			searches++
			if searches > maxCauses {
				return
			}
			change := pickChange(r.listChanges(ctx, l, o.Live, own), began)
			if change != nil && change.Manager == own && readPast().history != nil {
				change.Revision = readPast().history.FindLastChange(change.Object)
			}
			r.changes[o.Key] = foundChange{change, began}
		}
		o.Change = r.changes[o.Key].Change
	}
}

// listChanges returns the last write of each manager. It leaves out the objects that can't be read, and the
// controllers of the workload.
func (r *Set) listChanges(ctx context.Context, l statusReader, live *unstructured.Unstructured, own string) []facts.Change {
	all := listWrites(r.findRecorded(ctx, l, live).Object, func(a compare.Author) bool {
		return a.Manager == own || r.Rules.IsByHand(a.Manager, a.Operation)
	})
	for _, ref := range links.ListTargets(object.RefOf(live.Object), live.Object, difference.IsSetting) {
		if body, err := l.pods.Get(ctx, ref); err == nil {
			all = append(all, listWrites(body, func(compare.Author) bool { return true })...)
		}
	}
	return all
}

// listWrites leaves out the managers that only have metadata or a status.
func listWrites(body map[string]any, counts func(compare.Author) bool) (all []facts.Change) {
	owners, _ := compare.Owners(body) // the search for added fields reports an error
	ref := object.RefOf(body)
	for _, o := range owners {
		hasContent := slices.ContainsFunc([]string{"spec", "data", "binaryData"}, func(key string) bool {
			return !o.Fields.WithPrefix(fields.Name(key)).Empty()
		})
		if hasContent && o.Author.Time != nil && counts(o.Author) {
			all = append(all, facts.Change{
				Object:  ref,
				Kind:    ref.Kind,
				Name:    ref.Name,
				Time:    *o.Author.Time,
				Manager: o.Author.Manager,
			})
		}
	}
	return all
}

// pickChange returns the last change shortly before a time, or nil.
func pickChange(all []facts.Change, began time.Time) (last *facts.Change) {
	for i, c := range all {
		lead := began.Sub(c.Time)
		if lead >= -readiness.MaxClockSkew && lead <= difference.MaxChangeLead && (last == nil || c.Time.After(last.Time)) {
			last = &all[i]
		}
	}
	return last
}
