package planner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/outdated"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// outdatedSearch finds the Pods that lack values for which a run may restart them. It sends no request unless the run
// changes a key that one of its workloads reads, or looks back at earlier changes.
type outdatedSearch struct {
	*Draft
	view  *view.View
	scope plan.RestartScope
	// settings has the ConfigMaps and Secrets of the run and of the records.
	settings map[object.Ref]settingChanges
	// wanted has the keys to check in each setting.
	wanted map[object.Ref]sets.Set[string]
}

type settingChanges struct {
	all state.KeyChanges
	// inRun has the keys that this run changes, or records for the first time.
	inRun sets.Set[string]
}

func listChangedKeys(changes state.KeyChanges) sets.Set[string] {
	return sets.New(slice.Map(changes, func(c state.KeyChange) string { return c.Key })...)
}

// newOutdatedSearch also gives the settings of the plan their KeyChanges.
func newOutdatedSearch(d *Draft) *outdatedSearch {
	search := &outdatedSearch{
		Draft:    d,
		view:     view.New(d.Pods, d.Plan),
		scope:    d.Plan.Restarts.Scope,
		settings: map[object.Ref]settingChanges{},
		wanted:   map[object.Ref]sets.Set[string]{},
	}
	for _, in := range d.planner.Manifests {
		if in.Record == nil || in.Record.LastRun.Result == state.ResultRunning { // a killed run has recorded no changes
			continue
		}
		for _, e := range in.Record.Entries {
			if ref := e.Key.Ref(); view.IsSetting(ref) {
				search.settings[ref] = settingChanges{all: e.KeyChanges}
			}
		}
	}
	for _, s := range d.subjects {
		if view.IsSetting(s.Ref) {
			search.settings[s.Ref] = describeSetting(s)
		}
	}
	return search
}

func describeSetting(s *subject) settingChanges {
	if s.Hook.IsRestored || s.Op.IsRefusal() || s.Strategy.LeftAlone() {
		return settingChanges{}
	}
	if s.Past.Missing && s.hasRecordedContent() {
		return settingChanges{all: s.entry.KeyChanges}
	}
	write := outdated.PredictWrite(s.record, s.planner.Hasher, s.Object)
	s.KeyChanges = write.ListAll()
	if plan.AcceptsStale(s.Desired.Body) {
		return settingChanges{}
	}
	return settingChanges{all: s.KeyChanges, inRun: listChangedKeys(slices.Concat(write.Unrecorded, write.Own))}
}

// find returns the workloads of the run that may need a restart, and all readers of the keys that they read.
func (search *outdatedSearch) find(ctx context.Context) (candidates []*restartCandidate, readers []outdated.Reader, err error) {
	for _, s := range search.subjects {
		stays := s.Op == plan.OpNone || s.Op == plan.OpUpdate || s.Op == plan.OpAdopt
		if !mayRestart(s) || s.Live == nil || !stays || s.Strategy.LeftAlone() {
			continue
		}
		c := &restartCandidate{subject: s}
		if s.recordExists && (s.record.LastRun.Result != state.ResultDone || plan.IsRollingOut(s.Ref, s.Live)) {
			c.due = s.record.FindDueRestart(string(s.UID))
		}
		candidates = append(candidates, c)
	}
	if err := search.readOutside(ctx, candidates); err != nil {
		return nil, nil, err
	}
	for _, c := range candidates {
		search.addKeys(c)
	}
	readers, hidden, err := search.findReaders(ctx)
	byWorkload := map[object.Ref][]outdated.Reader{}
	for _, r := range readers {
		byWorkload[r.Workload] = append(byWorkload[r.Workload], r)
	}
	for _, c := range candidates {
		c.outdatedBy = byWorkload[c.Ref]
		c.hasUnknownPods = hidden.Has(c.Ref.Namespace) && (c.due > 0 || (len(c.changed) > 0 && search.scope >= plan.RestartsAll))
	}
	isIdle := func(c *restartCandidate) bool { return len(c.outdatedBy) == 0 && c.due == 0 && !c.hasUnknownPods }
	return slice.Reject(candidates, isIdle), readers, err
}

// addKeys notes the changed keys that a workload reads.
func (search *outdatedSearch) addKeys(c *restartCandidate) {
	looksBack := c.due > 0 || search.scope >= plan.RestartsAll
	pod := kinds.PodSpec(c.Ref, c.Desired.Body)
	groups := links.GroupSettings(c.Ref, c.Desired.Body)
	for _, ref := range slices.SortedFunc(maps.Keys(groups), object.CompareRefs) {
		setting := search.settings[ref]
		if len(setting.all) == 0 {
			continue
		}
		keys := search.findRead(pod, groups[ref], setting.inRun)
		if len(keys) > 0 {
			c.changed = append(c.changed, ref)
		}
		if looksBack {
			keys = search.findRead(pod, groups[ref], listChangedKeys(setting.all))
		}
		if len(keys) > 0 {
			search.wanted[ref] = keys.Union(search.wanted[ref])
		}
	}
}

func (search *outdatedSearch) findRead(pod map[string]any, references []links.Link, keys sets.Set[string]) sets.Set[string] {
	if search.scope >= plan.RestartsAll {
		return links.FindKeysRead(pod, references, keys)
	}
	return links.FindKeysReadAtStart(pod, references, keys)
}

// markDeparting notes the restarts of the workloads that the run only deletes if it succeeds.
func (search *outdatedSearch) markDeparting() {
	for _, e := range search.removed {
		live := search.live[e.ref]
		if live == nil || !plan.SupportsRestarts(e.ref) || search.scope < plan.RestartsHarmless {
			continue
		}
		for ref, references := range links.GroupSettings(e.ref, live.Object) {
			if len(search.findRead(kinds.PodSpec(e.ref, live.Object), references, search.settings[ref].inRun)) > 0 {
				e.restart.Due = readRestarts(kinds.Template(e.ref, live.Object)) + 1
			}
		}
	}
}

// readOutside adds the settings that the records of the run lack. A due restart may be for one of another manifest, or
// for one that a rollback keeps.
func (search *outdatedSearch) readOutside(ctx context.Context, candidates []*restartCandidate) error {
	isAsked := search.scope == plan.RestartsForOutside
	read := sets.New[object.Ref]()
	for _, c := range candidates {
		if isAsked || c.due > 0 {
			read.Insert(links.ListTargets(c.Ref, c.Desired.Body, links.Link.IsSetting)...)
		}
	}
	refs := slices.SortedFunc(maps.Keys(read.Difference(sets.KeySet(search.settings))), object.CompareRefs)
	bodies := make([]map[string]any, len(refs))
	errs := cluster.TryEach(refs, func(i int, ref object.Ref) (err error) {
		bodies[i], err = search.Pods.Get(ctx, ref)
		return err
	})
	for i, ref := range refs {
		switch {
		case cluster.IsFailedRead(errs[i]):
			return fmt.Errorf("check whether %s has changed: %w", ref, errs[i])
		case errs[i] != nil && isAsked:
			search.noteDenial(ref, "read it")
		case isAsked || applySetLabel(bodies[i]) != "":
			search.settings[ref] = settingChanges{all: outdated.GuessChanges(bodies[i])}
		}
	}
	return nil
}

func (search *outdatedSearch) noteDenial(setting object.Ref, request string) {
	search.Plan.Remarks.Add(plan.NotChecked(failon.StaleConfigEffect, "not checked: whether Pods have old values of %s: %s",
		setting, search.Plan.Actor.DescribeDenial(request)))
}

// findReaders also returns the namespaces whose Pods may not be listed.
func (search *outdatedSearch) findReaders(ctx context.Context) (readers []outdated.Reader, hidden sets.Set[string], _ error) {
	refs := slices.SortedFunc(maps.Keys(search.wanted), object.CompareRefs)
	found := make([][]outdated.Reader, len(refs))
	denied := make([]bool, len(refs))
	err := cluster.RunUntilError(ctx, search.planner.concurrency(), refs, func(i int, ref object.Ref) error {
		users, err := search.view.FindUsers(ctx, ref, view.Active)
		if cluster.IsFailedRead(err) {
			return fmt.Errorf("find the Pods that read %s: %w", ref, err)
		}
		denied[i] = err != nil
		found[i] = search.groupUsers(ref, users)
		return nil
	})
	hidden = sets.New[string]()
	for i, ref := range refs {
		if !denied[i] {
			readers = append(readers, found[i]...)
			continue
		}
		hidden.Insert(ref.Namespace)
		if len(search.settings[ref].inRun) == 0 { // otherwise the effect says it
			search.noteDenial(ref, "list Pods")
		}
	}
	return readers, hidden, err
}

func (search *outdatedSearch) groupUsers(setting object.Ref, users []view.User) []outdated.Reader {
	pruned := search.subjects[0].run.pruned
	var staying []view.Pod
	for _, user := range users {
		if !pruned[user.Owner] {
			staying = append(staying, user.Pod)
		}
	}
	return outdated.Search{
		Setting: setting,
		Changes: slice.Filter(search.settings[setting].all, func(c state.KeyChange) bool { return search.wanted[setting].Has(c.Key) }),
		// A database that gets its password as a file holds its clients back too.
		CountsFiles: func(pod view.Pod) bool {
			return search.scope >= plan.RestartsAll || outdated.MayStorePassword(setting, pod)
		},
	}.FindReaders(staying)
}
