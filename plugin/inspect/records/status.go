package records

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ManifestStatus has the status of all objects in a record.
type ManifestStatus struct {
	state.Address
	Objects []*ObjectStatus
	Record  *state.Record
	// LastRun has no time if the run is unknown.
	LastRun history.Revision
	// Added has the fields that people added. Unchecked has an error for each object whose added
	// fields are unknown.
	Added     []report.AddedField
	Unchecked []error
	// DriftUnknown is the reason why objects may have drifted although their Drift is empty.
	DriftUnknown string
	// Notes name other facts that the comparison couldn't check.
	Notes []string
}

// ObjectStatus is the status of a recorded object, with the object itself.
type ObjectStatus struct {
	facts.ObjectStatus
	Key  state.Key
	live *unstructured.Unstructured
}

func newObjectStatus(key state.Key, live *unstructured.Unstructured, v inventory.Verdict) *ObjectStatus {
	status := facts.ObjectStatus{Resource: facts.NewResource(key), Status: v.Status, Reason: v.Reason, Failed: v.Failed}
	return &ObjectStatus{ObjectStatus: status, Key: key, live: live}
}

// limitDetails leaves the long explanation only to an object that the user has named, and to the key Enter.
func (o *ObjectStatus) limitDetails(isNamed bool) {
	o.Inspection = slices.Concat(o.Details, []string{"Next: " + o.Next})
	if !isNamed {
		o.Since = time.Time{}
		o.Steps = nil
		o.Details = nil
		o.Observations = nil
		o.Next = ""
	}
}

// Status returns the status of the live objects in the records.
func (r *Set) Status(ctx context.Context) ([]ManifestStatus, error) {
	records, err := r.readShown(ctx)
	if err != nil {
		return nil, err
	}
	r.preferNamespace(ctx, records)
	live := map[state.Key]inventory.Found{}
	for _, rec := range records {
		found, err := inventory.Live(ctx, r.Client, rec.Entries)
		if err != nil {
			return nil, err
		}
		maps.Copy(live, found)
	}
	return r.judge(ctx, records, live), ctx.Err()
}

// preferNamespace narrows the Filter and the records, see PrefersNamespace.
func (r *Set) preferNamespace(ctx context.Context, records []*state.Record) {
	if !r.PrefersNamespace || r.Filter.Object == "" {
		return
	}
	namespaces := map[string]bool{}
	for _, rec := range records {
		for _, e := range rec.Entries {
			namespaces[e.Key.Namespace] = true
		}
	}
	delete(namespaces, "")
	preferred, _ := r.Client.Namespace()
	if !namespaces[preferred] || len(namespaces) == 1 {
		return
	}
	delete(namespaces, preferred)
	r.host.Note("%s is also recorded in namespace %s: use -n or -A", r.Filter.Object, wording.List(slices.Sorted(maps.Keys(namespaces)), maxNamespaces))
	r.Filter.Namespace = preferred
	for i, rec := range records {
		records[i] = r.Filter.Of(ctx, r.Client, rec)
	}
}

// maxNamespaces limits the namespaces in a message.
const maxNamespaces = 5

func (r *Set) judge(ctx context.Context, records []*state.Record, live map[state.Key]inventory.Found) []ManifestStatus {
	var out []ManifestStatus
	var all []*ObjectStatus
	comparison := inventory.Comparison{Client: r.Client, Rules: &r.Rules, ShowAdded: r.ShowAdded}
	for _, rec := range slices.DeleteFunc(slices.Clone(records), r.IsFilteredOut) {
		m := ManifestStatus{Address: rec.Address(), Record: rec, LastRun: r.DescribeLastRun(ctx, rec)}
		drift, scaled := r.findDrift(ctx, rec, live), comparison.FindScaled(ctx, rec, live)
		m.DriftUnknown, m.Notes = drift.unknown, drift.notes
		for _, e := range rec.Entries {
			o := newObjectStatus(e.Key, live[e.Key].Object, inventory.Judge(e, live[e.Key], r.Rules.WaitRules))
			o.Note = scaled[e.Key]
			o.Drift = drift.objects[e.Key.Ref()]
			m.Objects = append(m.Objects, o)
			if r.pod != nil {
				o.Note = "a Pod of " + r.pod.owner.Brief()
				continue
			}
			added, err := comparison.Added(ctx, rec, e, live[e.Key])
			if o.Drift.Planned != nil && e.LastApplied() != nil { // an item that displaces one of the files is drift
				added = o.Drift.Added
			}
			if m.Added = append(m.Added, added...); err != nil {
				m.Unchecked, o.Drift.Unknown = append(m.Unchecked, err), cmp.Or(o.Drift.Unknown, errors.Unwrap(err).Error())
			}
		}
		out, all = append(out, m), append(all, m.Objects...)
	}
	l := r.findWarnings(ctx, all)
	r.findCauses(ctx, l, all)
	for _, m := range out {
		commands := cause.Commands{Plugin: r.host.Program, Flags: r.host.ClusterFlags(r.loaded.Defaults()), PluginFlags: r.clusterFlagsAt(m.Address)}
		for _, o := range m.Objects {
			o.explain(live[o.Key].Object, r.causes[o.Key], commands)
			r.addWarnings(o, commands)
		}
		r.addChanges(ctx, l, m)
	}
	for _, o := range all {
		o.limitDetails(r.Filter.Object != "")
	}
	return out
}

// AddDependents adds the objects that the cluster has created for each object.
func (r *Set) AddDependents(ctx context.Context, manifests []ManifestStatus) error {
	var all []*ObjectStatus
	namespaces := map[string]bool{}
	for _, m := range manifests {
		for _, o := range m.Objects {
			if o.live != nil {
				all, namespaces[o.live.GetNamespace()] = append(all, o), true
			}
		}
	}
	delete(namespaces, "")
	tree, unread, err := inventory.ReadTree(ctx, r.Client, slices.Sorted(maps.Keys(namespaces)))
	if len(unread) > 0 {
		r.host.Warn("the tree omits objects that can't be listed: %s", strings.Join(unread, ", "))
	}
	if err != nil {
		return err
	}
	l := r.newLook(ctx, pods.NewSurvey(r.Client, len(namespaces)))
	for _, o := range all {
		o.Dependents = tree.Below(o.live.GetUID())
		if err := describePods(ctx, l, o.Dependents); err != nil {
			return err
		}
	}
	return nil
}
