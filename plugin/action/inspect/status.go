package inspect

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/warnings"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// limitDetails leaves the long explanation only to an object that the user has named, and to the key Enter.
func limitDetails(o *facts.ObjectStatus, isNamed bool) {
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
func (r *Set) Status(ctx context.Context) ([]facts.ManifestStatus, error) {
	records, err := r.readShown(ctx)
	if err != nil {
		return nil, err
	}
	r.preferNamespace(ctx, records)
	live, err := inventory.Live(ctx, r.Client, listEntries(records), records...)
	if err != nil {
		return nil, err
	}
	return r.judge(ctx, records, live), ctx.Err()
}

func listEntries(records []*state.Record) (all []state.Entry) {
	for _, rec := range records {
		all = append(all, rec.Entries...)
	}
	return all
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
	r.Loader.Note("%s is also recorded in namespace %s: use -n or -A",
		r.Filter.Object, wording.List(slices.Sorted(maps.Keys(namespaces)), maxNamespaces))
	r.Filter.Namespace = preferred
	for i, rec := range records {
		records[i] = r.Filter.Of(ctx, r.Client, rec)
	}
}

// maxNamespaces limits the namespaces in a message.
const maxNamespaces = 5

func (r *Set) judge(
	ctx context.Context, records []*state.Record, live map[state.Key]inventory.Found,
) []facts.ManifestStatus {
	namespaces := sets.New[string]()
	for _, rec := range records {
		namespaces.Insert(rec.Namespaces()...)
	}
	reader := pods.NewSurvey(r.Client, len(namespaces))
	out := cluster.Map(slice.Reject(records, r.IsFilteredOut), func(rec *state.Record) facts.ManifestStatus {
		return r.judgeRecord(ctx, reader, rec, live)
	})
	all := listObjects(out...)
	l := r.findWarnings(ctx, all)
	r.findCauses(ctx, l, all)
	r.histories = historyCache{} // a watch must see new runs
	for i, m := range out {
		t := r.Target(m.Record.Address())
		commands := cause.Commands{Builder: r.Commands(), ForObject: t.ObjectCommand}
		judged := r.judged[m.Record.Address()]
		for j, o := range listObjects(m) {
			o.Command = judged[j].command
			explainObject(o, judged[j].steps, r.causes[o.Key], commands, m.Remedies)
			if c := r.causes[o.Key]; c != nil {
				o.BrokenSince = c.FindBreak(o.Live, o.Failed, r.Loader.Clock.Now())
			}
			r.addWarnings(o, commands)
		}
		readPast := sync.OnceValue(func() foundPast { return r.readPast(ctx, m.Record) })
		r.addChanges(ctx, l, m, readPast)
		r.addDifferences(ctx, l, &out[i], commands, readPast)
	}
	for _, o := range all {
		limitDetails(o, r.Filter.Object != "")
	}
	return out
}

// describeRecord returns the facts that need no live object.
func (r *Set) describeRecord(ctx context.Context, rec *state.Record) facts.ManifestStatus {
	at := rec.Address()
	m := facts.ManifestStatus{
		Manifest:     at.Manifest,
		Environment:  r.ShownEnvironment(at),
		DriftCommand: r.Target(at).Command("state drift"),
		Record:       rec,
		Locked:       rec.Freeze,
		Remedies:     r.source.SuggestRemedies(rec),
		Helm:         r.source.DescribeRelease(at),
	}
	if r.IsOfTeam(at) {
		m.RecordNamespace = at.RecordNamespace.String()
	}
	m.LastRun = facts.NewLastRun(r.DescribeLastRun(ctx, rec), r.Target(at).Command)
	if m.LastRun != nil && m.LastRun.Result != history.RolledBack { // see AddRestoredCommits
		m.Commit = m.LastRun.Commit
		m.Uncommitted = m.LastRun.Uncommitted
	}
	return m
}

// judgeRecord returns the readiness and the drift of a record's objects, without causes and warnings. It is safe
// for concurrent use.
func (r *Set) judgeRecord(
	ctx context.Context, reader *pods.Reader, rec *state.Record, live map[state.Key]inventory.Found,
) facts.ManifestStatus {
	m := r.describeRecord(ctx, rec)
	judged := r.judgeObjects(ctx, reader, rec, live)
	m.Images = listLiveImages(judged)
	drift := r.findDrift(ctx, rec, live)
	m.DriftUnknown = drift.unknown
	m.Notes = drift.notes
	m.Objects = make([]facts.ObjectStatus, len(rec.Entries))
	for i, e := range rec.Entries {
		v := judged[i]
		m.Objects[i] = facts.ObjectStatus{
			Resource: facts.NewResource(e.Key),
			Key:      e.Key,
			Live:     live[e.Key].Object,
			Status:   v.Status,
			Reason:   v.Reason,
			Failed:   v.Failed,
			Note:     v.scaled,
			Drift:    drift.objects[e.Key.Ref()],

			IsOfFailedRun: e.Awaited,
		}
		o := &m.Objects[i]
		if v.IsUnseenJob {
			o.Warnings = []facts.Warning{{Type: warnings.TypeJob, Message: v.Reason + "; " + plan.UnseenJobAdvice, Next: plan.UnseenJobAdvice}}
		}
		if r.pod != nil {
			o.Note = "a Pod of " + r.pod.owner.Brief()
			continue
		}
		o.StoppedReplicas = v.stopped
		added := v.added
		if v.addedErr != nil {
			m.Unchecked = append(m.Unchecked, v.addedErr)
			o.Drift.Unknown = cmp.Or(o.Drift.Unknown, errors.Unwrap(v.addedErr).Error())
		}
		if o.Drift.Planned != nil && e.LastApplied() != nil { // an item that displaces one of the files is drift
			added = o.Drift.Added
		}
		m.Added = append(m.Added, added...)
	}
	if r.Drift && r.pod == nil {
		m.Drift = m.CountDrift()
	}
	return m
}

// listObjects returns pointers, so that later steps can add their findings.
func listObjects(manifests ...facts.ManifestStatus) []*facts.ObjectStatus {
	var all []*facts.ObjectStatus
	for _, m := range manifests {
		for i := range m.Objects {
			all = append(all, &m.Objects[i])
		}
	}
	return all
}

// AddDependents adds the objects that the cluster has created for each object.
func (r *Set) AddDependents(ctx context.Context, manifests []facts.ManifestStatus) error {
	var all []*facts.ObjectStatus
	namespaces := map[string]bool{}
	for _, o := range listObjects(manifests...) {
		if o.Live != nil {
			all = append(all, o)
			namespaces[o.Live.GetNamespace()] = true
		}
	}
	delete(namespaces, "")
	l := r.newLook(ctx, pods.NewSurvey(r.Client, len(namespaces)), nil)
	tree, unread, err := inventory.ReadTree(ctx, l.pods, slices.Sorted(maps.Keys(namespaces)))
	if len(unread) > 0 {
		r.Loader.Warn("the tree omits objects that can't be listed: %s", strings.Join(unread, ", "))
	}
	if err != nil {
		return err
	}
	for _, o := range all {
		o.Dependents = inventory.ListDependents(tree.ListOwned(o.Live), 1)
		if err := describePods(ctx, l, o.Dependents); err != nil {
			return err
		}
	}
	return nil
}
