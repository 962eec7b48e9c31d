package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Records don't store deletion hooks, so destroy renders them again. They must get the values that were installed.

// deletionHooks are the hooks of a destroy.
type deletionHooks struct {
	// charts has the rendered releases of the manifests. The objects to delete come from the records.
	charts []builder.Result
	// installed has the revisions of each manifest whose overrides a destroy may repeat: the last good
	// one, and then the later ones that have failed.
	installed map[string][]history.Revision
}

// findDeletionHooks refuses a destroy that lacks the chart of a recorded hook, unless the user skips the hooks.
func findDeletionHooks(ctx context.Context, set *manifestSet, skips bool) (hooks deletionHooks, err error) {
	if !skips {
		hooks, err = renderDeletionHooks(ctx, set)
		if err != nil {
			return hooks, err
		}
	}
	for _, in := range set.manifests {
		if err := set.newReleases(hooks.charts).CheckLostHooks(in.Manifest, skips); err != nil {
			return hooks, &host.Error{Ending: host.Refused, Err: err}
		}
	}
	return hooks, nil
}

// renderDeletionHooks renders the charts of the destroyed manifests with their recorded images.
func renderDeletionHooks(ctx context.Context, set *manifestSet) (deletionHooks, error) {
	hooks := deletionHooks{installed: map[string][]history.Revision{}}
	files := *set.conn.loaded
	files.Manifests = nil
	for _, m := range set.conn.loaded.Manifests {
		if set.findInput(m.Name).Record != nil && builder.HasReleases(m.Type) {
			files.Manifests = append(files.Manifests, m)
		}
	}
	if len(files.Manifests) == 0 {
		return hooks, nil
	}
	deployed, err := readDeployedImages(ctx, set)
	if err != nil {
		return hooks, explainUnknownHooks(err)
	}
	results, err := hooks.build(ctx, set, &files, deployed)
	if err != nil {
		return hooks, explainUnknownHooks(err)
	}
	if slices.ContainsFunc(results, releases.HasDeletionHooks) { // only hooks run an image
		if err := deployed.check(set.conn.loaded, results, &set.remarks); err != nil {
			return hooks, err
		}
	}
	for _, r := range results {
		hooks.charts = append(hooks.charts, builder.Result{Manifest: r.Manifest, Releases: r.Releases})
		in := set.findInput(r.Manifest)
		in.ChartDefinitions = releases.ListChartDefinitions(*in, r.Releases)
		for _, o := range r.Objects {
			if o.IfMissing && !kinds.IsDefinition(o.Ref()) {
				in.Implicit = append(in.Implicit, o.Ref())
			}
		}
	}
	if err := set.newReleases(hooks.charts).AddHookSamples(ctx); err != nil {
		return hooks, explainUnknownHooks(err)
	}
	return hooks, nil
}

// build reads the installed revisions, and builds the manifests with their images.
func (h deletionHooks) build(
	ctx context.Context, set *manifestSet, files *input.Loaded, deployed deployedImages,
) ([]builder.Result, error) {
	byManifest, err := deployed.parse()
	if err != nil {
		return nil, err
	}
	options := input.BuildOptions{
		Client:     set.conn.client,
		Namespaces: map[string]string{},
		Images:     map[string]override.Images{},
		History:    set.newReleases(nil).History,
	}
	for _, m := range files.Manifests {
		installed, err := readInstalledRevisions(ctx, set, set.records[m.Name])
		if err != nil {
			return nil, err
		}
		recorded, err := parseRecordedImages(installed[0])
		if err != nil {
			return nil, err
		}
		h.installed[m.Name] = installed
		options.Images[m.Name] = slices.Concat(byManifest[m.Name], recorded)
		options.Namespaces[m.Name] = set.findInput(m.Name).DefaultNamespace
	}
	built, err := set.conn.loader.BuildEach(ctx, files, options)
	if err != nil {
		return nil, err
	}
	return built.Results, nil
}

func explainUnknownHooks(err error) error {
	if isFailedRequest(err) {
		return fmt.Errorf("%w\nnothing was deleted: run the command again", err)
	}
	return fmt.Errorf("%w\nthe deletion hooks are unknown: fix that and run the command again, or use --no-hooks to delete without them", err)
}

// readInstalledRevisions returns at least one revision. Without a history, it only has the names of the overrides.
func readInstalledRevisions(ctx context.Context, set *manifestSet, rec *state.Record) ([]history.Revision, error) {
	var fromRecord history.Revision
	for _, name := range rec.LastRun.Overrides {
		item := override.ParseName(name)
		fromRecord.Overrides = append(fromRecord.Overrides, history.Override{Flag: item.Flag, Key: item.Key})
	}
	past, err := history.Read(ctx, set.conn.store, rec, set.hasher)
	if cluster.JudgeRead(err) == cluster.ReadDenied || errors.Is(err, history.ErrDamaged) {
		return []history.Revision{fromRecord}, nil
	}
	if err != nil {
		return nil, err
	}
	all := slice.Filter(past.ListStarted(), func(r history.Revision) bool {
		return r.Operation != state.OperationDestroy && r.Result != history.RolledBack
	})
	if len(all) == 0 || all[len(all)-1].Imported == history.FromRecord {
		return []history.Revision{fromRecord}, nil
	}
	for i, r := range slices.Backward(all) {
		if r.Result == history.Done {
			return all[i:], nil
		}
	}
	return all[len(all)-1:], nil
}

func parseRecordedImages(r history.Revision) (override.Images, error) {
	var arguments []string
	for _, o := range r.Overrides {
		if o.Image != "" {
			arguments = append(arguments, o.Key+"="+o.Image)
		}
	}
	return override.ParseImages(arguments)
}

// review names the hooks that run, or refuses them.
func (h deletionHooks) review(compared *objectPlan) (findings plan.Findings, _ error) {
	for _, r := range h.charts {
		changed, err := h.checkUnchanged(compared, r.Manifest)
		if err != nil {
			return nil, err
		}
		findings.Add(changed...)
	}
	return append(findings, compared.set.newReleases(h.charts).AnnounceDeletionHooks(compared.Plan)...), nil
}

// checkUnchanged refuses hooks that differ from the installed ones, if the run lacks or changes a recorded value.
// Other differences, such as a newer chart, give a warning.
func (h deletionHooks) checkUnchanged(compared *objectPlan, manifest string) (plan.Findings, error) {
	changed := compared.set.newReleases(h.charts).ListChangedDeletionHooks(compared.Plan, manifest)
	if len(changed) == 0 {
		return nil, nil
	}
	_, err := compared.conn.hashKey()
	if isFailedRequest(err) { // a changed value would pass by its name
		return nil, fmt.Errorf("check the deletion hooks of manifest %s: %w\nnothing was deleted: run the command again",
			manifest, err)
	}
	text := fmt.Sprintf("manifest %s: these deletion hooks differ from the installed ones: %s",
		manifest, wording.List(changed, maxRefusals))
	given := compared.conn.loaded.Overrides.Items()
	for _, revision := range h.installed[manifest] {
		if len(listUnmatchedOverrides(revision.Overrides, given, compared.set.hasher.Key)) == 0 {
			return plan.Findings{plan.Caution(plan.TypeHook, "%s. They run as the chart renders them now", text)}, nil
		}
	}
	unmatched := listUnmatchedOverrides(h.installed[manifest][0].Overrides, given, compared.set.hasher.Key)
	return nil, host.Refuse("%s\nthis run lacks or changes %s of the last apply. Repeat these flags with their values, "+
		"or use --no-hooks to delete without hooks\nnothing was deleted", text, wording.List(unmatched, maxOverridesInText))
}

// listUnmatchedOverrides names the recorded values and files that given lacks, or has with other content. Without
// a hash or its key, the name decides.
func listUnmatchedOverrides(recorded []history.Override, given []override.Item, key []byte) (names []string) {
	for _, o := range recorded {
		wanted := override.Item{Flag: o.Flag, Key: o.Key}
		matches := func(item override.Item) bool {
			if o.Hash == "" || len(key) == 0 {
				return override.NormalizeName(item.String()) == override.NormalizeName(wanted.String())
			}
			isFile := item.Flag == override.FlagValues && o.Flag == override.FlagValues // its path may change
			wanted.Value = item.Value
			return (isFile || override.NormalizeName(item.String()) == override.NormalizeName(wanted.String())) &&
				wanted.Hash(key) == o.Hash
		}
		if o.Flag != override.FlagImage && !slices.ContainsFunc(given, matches) {
			names = append(names, wanted.String())
		}
	}
	return names
}

// scheduleDeletions puts the hooks around the deletion of each manifest's objects. Tests don't run.
func scheduleDeletions(compared *objectPlan, hooks chartHooks) schedule {
	gates := map[string]apply.Gate{}
	stages := toOrder(arrangeStages(compared.conn.loaded, stageOptions{skipsTests: true}))
	for i := range stages {
		s := &stages[i]
		hooked := compared.set.newReleases(hooks.results).ToDestroy(compared.Plan, s.Manifest)
		before, after := releases.HooksAround(s.Manifest, hooked)
		s.Deletion = len(before)+len(after) > 0
		if s.Deletion {
			gates[order.GateDeletion(s.Manifest)] = suggestNoHooks(hooks.newGate(s.Manifest, before), preDeleteAdvice)
			gates[order.GateDeleted(s.Manifest)] = suggestNoHooks(hooks.newGate(s.Manifest, after), postDeleteAdvice)
		}
		namespaces := sets.New[string]()
		for _, release := range hooked {
			namespaces.Insert(release.Namespaces(release.RunNamespace)...)
		}
		s.Namespaces = sets.List(namespaces)
	}
	return schedule{stages: stages, gates: gates}
}

// The hooks of a release only run while it has objects to delete, so a retry can't repeat a post-delete hook.
const (
	preDeleteAdvice  = "run the command again to repeat the hook"
	postDeleteAdvice = "destroy doesn't repeat this hook once the release's objects are deleted, so finish the hook's work by hand"
)

func suggestNoHooks(gate apply.Gate, firstAdvice string) apply.Gate {
	return func(ctx context.Context, report func(apply.Event)) error {
		if err := gate(ctx, report); err != nil {
			return fmt.Errorf("%w\n%s. destroy --no-hooks deletes the rest without hooks", err, firstAdvice)
		}
		return nil
	}
}
