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

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/cause"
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

// ObjectStatus is the status of a recorded object, see inventory.Judge.
type ObjectStatus struct {
	Key state.Key
	inventory.Verdict
	// Note describes a replica count that a person has set.
	Note string
	// Cause and Details are the short and the long explanation, see cause.Cause.
	Cause, Details []string
	// Summary replaces Reason and Cause for people. Its first line is the state of the object. It is
	// nil unless the status is NotReady.
	Summary []string
	// Since is the time when the object stopped being ready. It may be zero.
	Since time.Time
	Steps []Step
	// Next is the next thing to do.
	Next string
	// Drift is only set with Set.Drift.
	Drift Drift
	// Dependents are set by AddDependents.
	Dependents []inventory.Dependent

	live *unstructured.Unstructured
}

// Status returns the status of the live objects in the records.
func (r *Set) Status(ctx context.Context) ([]ManifestStatus, error) {
	var records []*state.Record
	for _, at := range r.Records {
		rec, err := r.Read(ctx, at)
		if err != nil {
			return nil, err
		}
		records = append(records, rec)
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
			o := &ObjectStatus{Key: e.Key, Note: scaled[e.Key], Verdict: inventory.Judge(e, live[e.Key], r.Rules.WaitRules), Drift: drift.objects[e.Key.Ref()], live: live[e.Key].Object}
			added, err := comparison.Added(ctx, rec, e, live[e.Key])
			if o.Drift.Planned != nil && e.LastApplied() != nil { // an item that displaces one of the files is drift
				added = o.Drift.added
			}
			if m.Added = append(m.Added, added...); err != nil {
				m.Unchecked, o.Drift.Unknown = append(m.Unchecked, err), cmp.Or(o.Drift.Unknown, errors.Unwrap(err).Error())
			}
			m.Objects = append(m.Objects, o)
		}
		out, all = append(out, m), append(all, m.Objects...)
	}
	r.findCauses(ctx, all, live)
	for _, m := range out {
		commands := cause.Commands{Plugin: r.host.Program, Flags: r.host.ClusterFlags(r.loaded.Defaults()), PluginFlags: r.clusterFlagsAt(m.Address)}
		for _, o := range m.Objects {
			o.explain(live[o.Key].Object, r.causes[o.Key], commands)
		}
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
	for _, o := range all {
		o.Dependents = tree.Below(o.live.GetUID())
	}
	return err
}

// debounceTime is how long FollowStatus waits for more changes after each change, since a rollout
// changes many objects at once.
const debounceTime = 200 * time.Millisecond

// FollowStatus calls show with the current status, and again after each change of an object or a
// record. It ends when show returns done or an error, or after the timeout. A timeout of 0 means no
// limit.
func (r *Set) FollowStatus(ctx context.Context, timeout time.Duration, show func([]ManifestStatus) (done bool, err error)) error {
	timedOut := make(<-chan time.Time)
	if timeout > 0 {
		timer := r.host.Clock.NewTimer(timeout)
		defer timer.Stop()
		timedOut = timer.C()
	}
	followed := &followedRecords{stop: func() {}}
	defer func() { followed.stop() }()
	for {
		var err error
		if followed, err = r.follow(ctx, followed); err != nil {
			return err
		}
		found := r.judge(ctx, followed.records, followed.follower.Live())
		if ctx.Err() != nil { // the causes only say that their requests were cancelled
			return ctx.Err()
		}
		if done, err := show(found); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timedOut:
			return nil
		case <-r.host.Clock.After(causeAge):
		case <-followed.follower.Changed():
			r.pause(ctx)
		}
	}
}

func (r *Set) pause(ctx context.Context) {
	timer := r.host.Clock.NewTimer(debounceTime)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C():
	}
}

// followedRecords are records whose objects are watched.
type followedRecords struct {
	records  []*state.Record
	follower *inventory.Follower
	// versions has the version of the first ConfigMap of each record, which changes with every
	// write of the record.
	versions map[state.Key]string
	stop     func()
}

// follow watches the objects of the records. It starts a new watch if a record has changed, since
// it may have other objects.
func (r *Set) follow(ctx context.Context, current *followedRecords) (*followedRecords, error) {
	if current.follower != nil && maps.Equal(current.versions, readVersions(current.follower.Live(), current.versions)) {
		return current, nil
	}
	current.stop()
	inner, cancel := context.WithCancel(ctx)
	next := &followedRecords{versions: map[state.Key]string{}, stop: cancel}
	var entries []state.Entry
	for _, at := range r.Records {
		key := state.Key{Manifest: at.Manifest, Version: "v1", Kind: "ConfigMap", Namespace: at.Home.String(), Name: state.StateName(at.Name())}
		next.versions[key] = ""
		entries = append(entries, state.Entry{Key: key})
	}
	// Read the versions before the records, so that a write in between isn't missed.
	first, err := inventory.Live(ctx, r.Client, entries)
	if err != nil {
		return next, err
	}
	next.versions = readVersions(first, next.versions)
	for _, at := range r.Records {
		rec, err := r.Read(ctx, at)
		if err != nil {
			return next, err
		}
		next.records = append(next.records, rec)
		entries = append(entries, rec.Entries...)
	}
	live, err := inventory.Live(ctx, r.Client, entries[len(r.Records):])
	if err != nil {
		return next, err
	}
	maps.Copy(live, first)
	next.follower = inventory.Follow(inner, r.Client, r.host.Clock, entries, live)
	return next, nil
}

// readVersions returns the versions of these objects. The version of a missing object is empty.
func readVersions(live map[state.Key]inventory.Found, keys map[state.Key]string) map[state.Key]string {
	out := map[state.Key]string{}
	for key := range keys {
		out[key] = ""
		if u := live[key].Object; u != nil {
			out[key] = string(u.GetUID()) + "@" + u.GetResourceVersion()
		}
	}
	return out
}
