package effects

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const (
	reloaderDomain = "reloader.stakater.com/"
	waveAnnotation = "wave.pusher.com/update-on-config-change"
)

// reload is a workload that Stakater's Reloader or Wave restarts.
type reload struct {
	body    map[string]any
	configs []*view.Change
}

// FindReloads returns the restarts that controllers start after the writes of a plan. Without the right to list Pods
// and workloads, it only finds those of the plan. Find reports that.
func (f Finder) FindReloads(ctx context.Context, p *plan.Plan) ([]plan.Reload, error) {
	if !slices.ContainsFunc(p.Objects, isConfigEdit) {
		return nil, nil
	}
	w := newWorld(f, p)
	found := w.listReloads(ctx)
	var all []plan.Reload
	for _, ref := range sortRefs(found) {
		r := found[ref]
		m, err := w.cluster.Mapping(ctx, ref.GroupKind(), "")
		if err != nil {
			return nil, err
		}
		workload := &plan.Object{
			Manifest: r.configs[0].Manifest,
			Ref:      ref,
			Mapping:  m,
			Desired:  object.Object{Body: r.body},
			Live:     r.body,
		}
		if planned := w.FindPlanned(ref); planned != nil {
			workload.Live = planned.Live
			workload.Strategy = planned.Strategy
		}
		next := plan.Reload{Workload: workload}
		for _, c := range r.configs {
			next.Configs = append(next.Configs, c.Ref)
		}
		all = append(all, next)
	}
	return all, nil
}

func isConfigEdit(o *plan.Object) bool {
	isConfig := o.Ref.GroupKind() == kinds.ConfigMap || o.Ref.GroupKind() == kinds.Secret
	return isConfig && (o.Op == plan.OpUpdate || o.Op == plan.OpReplace)
}

// findReloads announces the restarts, unless the plan restarts the workload itself.
func findReloads(ctx context.Context, w *world) (out []finding) {
	found := w.listReloads(ctx)
	for _, ref := range sortRefs(found) {
		if w.FindChange(ref).EndsAllPods() {
			continue
		}
		configs := found[ref].configs
		var names []string
		for _, c := range configs {
			names = append(names, c.Ref.Kind+" "+c.Ref.Name)
		}
		out = append(out, inform(ref, "restarts its Pods: a reloader watches %s", wording.List(names, maxNames)).causedBy(configs...))
	}
	return out
}

func (w *world) listReloads(ctx context.Context) map[object.Ref]reload {
	found := map[object.Ref]reload{}
	_, groups := w.groupByNamespace(func(c *view.Change) bool { return isConfigEdit(c.Object) && len(w.changedKeys[c]()) > 0 })
	for namespace, configs := range groups {
		for ref, used := range w.listConfigUsers(ctx, namespace, configs) {
			if !kinds.FindWorkload(ref.GroupKind()).RollsOut {
				continue
			}
			body, err := w.FindAfter(ctx, ref)
			if err != nil || !canRollOut(body) { // runCheck reports a failed read
				continue
			}
			annotations := w.readReloader(ref, body)
			if len(annotations) == 0 {
				continue
			}
			watched := slice.Filter(configs, func(c *view.Change) bool { return annotations.watches(c, used.Has(c.Ref)) })
			if len(watched) > 0 {
				found[ref] = reload{body, watched}
			}
		}
	}
	return found
}

// listConfigUsers returns the workloads of the plan, and others that read one of configs. Each has the objects that it uses.
func (w *world) listConfigUsers(
	ctx context.Context, namespace string, configs []*view.Change,
) map[object.Ref]sets.Set[object.Ref] {
	users := map[object.Ref]sets.Set[object.Ref]{}
	for _, ref := range w.ListKnownWorkloads(namespace) {
		users[ref] = sets.New[object.Ref]()
		for _, l := range links.Find(ref, w.FindKnown(ref)) {
			users[ref].Insert(l.Target)
		}
	}
	for _, c := range configs {
		readers, err := w.FindUsers(ctx, c.Ref, view.Active)
		if err != nil { // findStaleConfig reports it
			break
		}
		for _, p := range readers {
			if users[p.Owner] == nil {
				users[p.Owner] = sets.New[object.Ref]()
			}
			users[p.Owner].Insert(c.Ref)
		}
	}
	return users
}

func canRollOut(workload map[string]any) bool {
	return workload != nil && !kinds.IsIdle(workload) && plan.FollowsTemplate(workload)
}

// reloader has the annotations for Reloader and Wave.
type reloader map[string]any

// readReloader reads a workload and its Pod template, or a Pod.
func (w *world) readReloader(ref object.Ref, body map[string]any) reloader {
	sources := []map[string]any{kinds.Template(ref, body), body}
	planned := w.FindPlanned(ref)
	if planned != nil && w.FindChange(ref) == nil { // body may come from the files
		sources = append(sources, planned.Live)
	}
	found := reloader{}
	for _, source := range sources {
		for key, value := range fields.MapAt(source, "metadata", "annotations") {
			if key == waveAnnotation || strings.Contains(key, reloaderDomain) {
				found[key] = value
			}
		}
	}
	return found
}

// watches reports whether a change restarts the workload. isUsed says that its Pods read the changed object.
func (r reloader) watches(config *view.Change, isUsed bool) bool {
	kind := strings.ToLower(config.Ref.Kind)
	marks := fields.MapAt(config.After, "metadata", "annotations")
	switch {
	case r[waveAnnotation] == "true" && isUsed:
		return true
	case marks[reloaderDomain+"ignore"] == "true", r.hasName(kind+"s.exclude."+reloaderDomain+"reload", config):
		return false
	case r.hasName(kind+"."+reloaderDomain+"reload", config):
		return true
	}
	isAutomatic := r[reloaderDomain+"auto"] == "true" || r[kind+"."+reloaderDomain+"auto"] == "true"
	isMatch := r[reloaderDomain+"search"] == "true" && marks[reloaderDomain+"match"] == "true"
	return isUsed && (isAutomatic || isMatch)
}

// hasName reports whether one of the patterns in an annotation matches the name of an object.
func (r reloader) hasName(key string, config *view.Change) bool {
	return slices.ContainsFunc(splitList(fields.TextAt(r, key)), func(pattern string) bool {
		if regexp.QuoteMeta(pattern) == pattern {
			return pattern == config.Ref.Name
		}
		matches, err := regexp.MatchString("^(?:"+pattern+")$", config.Ref.Name)
		return err == nil && matches
	})
}
