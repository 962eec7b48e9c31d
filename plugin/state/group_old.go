package state

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
)

// Format 3 stored all environments of a manifest as one record. Its bodies name the environments of most
// entries, and its other facts are those of the last run.

// assign adds the entries without an environment to the environment of their namespace, or else to "".
// known are the environments that the record names, and declared their namespaces in the files.
func assign(entries map[string][]Entry, unassigned []Entry, whole *Record, known []string, declared map[string]string) {
	if len(unassigned) == 0 {
		return
	}
	isAlone := len(sets.KeySet(entries).Insert(known...)) == 1 && !slices.ContainsFunc(whole.LastRun.listRuns(), func(run Run) bool {
		return run.Environment != known[0] && !run.RecordOnly
	})
	users := map[string]sets.Set[string]{}
	defaultNamespaces := map[string]string{}
	for environment := range sets.KeySet(entries).Insert(known...).Delete("") {
		used := collectNamespaces(entries[environment])
		defaultNamespaces[environment] = cmp.Or(declared[environment], findOnly(used))
		for namespace := range used.Insert(defaultNamespaces[environment]).Delete("") {
			users[namespace] = users[namespace].Union(sets.New(environment))
		}
	}
	// A namespace without a known environment shows a further one. It may use a common namespace too.
	hasStranger := slices.ContainsFunc(unassigned, func(e Entry) bool {
		return e.Key.Namespace != "" && users[e.Key.Namespace] == nil
	})
	for _, e := range unassigned {
		owner := findOnly(users[e.Key.Namespace])
		isOfOriginalTool := whole.BodiesKnown && e.ContentHash != "" && e.UID == ""
		switch {
		case isAlone && !isOfOriginalTool:
			owner = known[0]
		case hasStranger && defaultNamespaces[owner] != e.Key.Namespace:
			owner = ""
		}
		entries[owner] = append(entries[owner], e)
	}
	if len(unassigned) < len(whole.Entries) {
		for _, list := range entries {
			sortEntries(list)
		}
	}
}

// findOnly returns the element of a set that has exactly one, or "".
func findOnly(names sets.Set[string]) string {
	if len(names) != 1 {
		return ""
	}
	return names.UnsortedList()[0]
}

// deriveFacts selects the facts of one environment from those of the whole record. stored are its facts
// from before a writer of formats 1 to 3 changed the record. known counts the environments that the record names.
func (g *group) deriveFacts(environment string, whole *Record, stored facts, known int) facts {
	rec := g.records[environment]
	f := whole.facts()
	f.LastRun = whole.LastRun.selectEnvironment(environment, len(g.records) == 1 && known == 1)
	if f.LastRun.Time.IsZero() && !stored.LastRun.Time.IsZero() {
		return stored
	}
	f.IsInstallation = stored.IsInstallation
	f.Source = stored.Source
	f.Repository = stored.Repository
	f.NamespaceOrigin = stored.NamespaceOrigin
	f.CreatedNamespaces = stored.CreatedNamespaces
	f.ChartDefinitions = stored.ChartDefinitions
	f.IsUnclear = environment == "" && max(len(g.records), known) > 1
	last := f.LastRun.Effective()
	latest := whole.LastRun.Effective()
	if latest.Environment != last.Environment && last.Result == ResultDone {
		f.Commit = last.Commit
		f.SyncedAt = last.Time
	}
	isForeign := func(namespace string) bool {
		return g.isOfOthers(namespace, environment) ||
			(whole.LastRun.Effective().Environment != last.Environment && !rec.namespaces.Has(namespace))
	}
	if isForeign(f.DefaultNamespace) {
		f.DefaultNamespace = findOnly(rec.namespaces)
	}
	f.DeleteHooks = slices.Clone(f.DeleteHooks)
	for i, hooks := range f.DeleteHooks { // the environments usually have the same charts
		if hooks.Namespace != "" && f.DefaultNamespace != "" && isForeign(hooks.Namespace) {
			f.DeleteHooks[i] = hooks.moveTo(f.DefaultNamespace)
		}
	}
	if len(g.records) > 1 && len(rec.Entries) > 0 && !rec.hasAppliedObjects() {
		f.Commit = ""
		f.SyncedAt = time.Time{}
	}
	return f
}

func (h ReleaseHooks) moveTo(namespace string) ReleaseHooks {
	moved := ReleaseHooks{Release: h.Release, Namespace: namespace}
	for _, text := range h.Hooks {
		moved.Hooks = append(moved.Hooks, strings.Replace(text, " "+h.Namespace+"/", " "+namespace+"/", 1))
	}
	return moved
}

// selectEnvironment returns the last run of one environment. If it is alone, runs without -e are its own.
func (r Run) selectEnvironment(environment string, isAlone bool) (last Run) {
	for _, run := range r.listRuns() {
		if run.Environment == environment || (isAlone && (run.Environment == "" || environment == "")) {
			run.Earlier = last.keepFor(run.Origin)
			last = run
		}
	}
	return last
}

// listRuns returns the earlier runs and r, the oldest first.
func (r Run) listRuns() []Run { return append(slices.Clip(r.Earlier), r) }
