package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/helmcheck"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// HelmUpgrade is a run of helm upgrade --install.
type HelmUpgrade struct {
	// Source has the chart and its values. Its only manifest is RELEASE or RELEASE/NAMESPACE.
	Source       input.Source
	Policy       planner.Policy
	ReusesValues bool
}

// helmPrediction collects the input for the plan of a HelmUpgrade. It uses no record, so its manifest has no name.
type helmPrediction struct {
	conn *connection
	set  *manifestSet
	// key has the namespace of the objects.
	key helm.Key
	// revisions are those of storage.ReadForUpgrade. first and last are zero for an installation.
	revisions   []storage.Release
	first, last storage.Release
	result      builder.Result
	// deployed are the objects of first, with their namespaces.
	deployed []object.Object
	// release has the hooks of result. hooks has the facts about those that run, and course what happens to their objects.
	release releases.Hooked
	hooks   helmcheck.Hooks
	course  helmcheck.Simulation
}

// Predict has all steps to the plan of what Helm would do. It writes nothing. only selects the objects for the effects.
func (u HelmUpgrade) Predict(ctx context.Context, loader *input.Loader, only report.Selection) (*plan.Review, error) {
	h, err := u.open(ctx, loader)
	if err != nil {
		return nil, err
	}
	if err := h.readRelease(ctx); err != nil {
		return nil, err
	}
	if err := h.render(ctx, u.ReusesValues); err != nil {
		return nil, err
	}
	if err := h.placeDeployed(ctx); err != nil {
		return nil, err
	}
	h.playHooks(ctx)
	compared, err := h.compareWithRelease(ctx, u.Policy)
	if err != nil {
		return nil, err
	}
	failures, err := h.findFailures(ctx, compared.Plan)
	if err != nil {
		return nil, err
	}
	generated, err := h.warnAboutGeneratedValues(ctx, compared.Plan)
	if err != nil {
		return nil, err
	}
	compared.review.Findings.Add(slices.Concat(failures, h.listRemarks(compared.Plan), generated)...)
	h.set.remarks.Add(preflight.ListBuildWarnings(h.result)...)
	compared.addEarlierRemarks()

	finder := compared.newFinder()
	finder.Hooks = h.hooks.Runs
	finder.HelmRelease = h.key
	selected, err := compared.addEffects(ctx, findEffects(finder), only)
	if err != nil {
		return nil, err
	}
	compared.review.Obstacles = obstacle.FindInFindings(selected, obstacle.Diff)
	return compared.review, nil
}

func (u HelmUpgrade) open(ctx context.Context, loader *input.Loader) (*helmPrediction, error) {
	source := u.Source
	if len(source.Manifests) != 1 || source.Chart.Name == "" {
		return nil, errors.New("--from helm needs one release and its chart: use diff RELEASE --from helm --chart CHART")
	}
	name, namespace, _ := strings.Cut(source.Manifests[0], "/")
	if namespace != "" && cmp.Or(loader.TypedNamespace, namespace) != namespace {
		return nil, fmt.Errorf("release %s isn't in namespace %s: check -n, or omit it", source.Manifests[0], loader.TypedNamespace)
	}
	source.Manifests = nil
	source.Chart.Release = name
	source.AllowEmpty = true
	source.AllowEmptyFiles = true
	loaded, err := loader.Load(source)
	if err != nil {
		return nil, err
	}
	set, err := openManifestSet(ctx, loader, loaded, Options{})
	if err != nil {
		return nil, err
	}
	set.conn.client.ReadSchemasAhead(ctx)
	current, _ := set.conn.client.Namespace()
	return &helmPrediction{conn: set.conn, set: set, key: helm.Key{Name: name, Namespace: cmp.Or(namespace, current)}}, nil
}

// readRelease also hides the secret values of the release, which an error of the chart may quote.
func (h *helmPrediction) readRelease(ctx context.Context) (err error) {
	h.revisions, err = storage.ReadForUpgrade(ctx, h.conn.client, h.key)
	if err != nil {
		return fmt.Errorf("read Helm's release %s in namespace %s: %w", h.key.Name, h.key.Namespace, err)
	}
	if len(h.revisions) > 0 {
		h.first = h.revisions[0]
		h.last = h.revisions[len(h.revisions)-1]
		h.key.Namespace = h.first.Namespace
	}
	h.set.hideReleaseSecrets(h.revisions...)
	return nil
}

func (h *helmPrediction) render(ctx context.Context, reusesValues bool) error {
	options := input.BuildOptions{
		Client:     h.conn.client,
		Namespaces: map[string]string{"": h.key.Namespace},
		HideValues: func(values map[string]any) { h.set.hideLiveSecrets(mask.GuessByName(values)) },
		HelmUpgrade: &builder.HelmUpgrade{
			Revision:     h.last.Revision + 1,
			Earlier:      chart.EarlierValues{Given: h.first.Values, Defaults: h.first.Defaults},
			ReusesValues: reusesValues,
			IsOfHelm3:    h.last.IsOfHelm3,
		},
	}
	built, err := h.conn.loader.Build(ctx, h.conn.loaded, options)
	if err != nil {
		return err
	}
	results, err := builder.Finish(ctx, built.Results, &scopes{ctx: ctx, client: h.conn.client}, h.key.Namespace)
	if err != nil {
		return err
	}
	results, err = withoutExisting(ctx, h.conn.client, results, nil)
	if err != nil {
		return err
	}
	h.result = results[0]
	h.release = releases.ForHelm(h.result.Releases[0])
	h.hideRenderedSecrets()
	return nil
}

// hideRenderedSecrets treats the rendered chart like a stored revision.
func (h *helmPrediction) hideRenderedSecrets() {
	next := storage.Release{Objects: h.result.Objects}
	for _, hook := range h.result.Releases[0].Hooks {
		next.Hooks = append(next.Hooks, hook.Object)
	}
	h.set.hideReleaseSecrets(next)
	h.set.hideLiveSecrets(h.result.Secrets)
}

// placeDeployed must follow the rendering, which has read the kinds of the cluster again.
func (h *helmPrediction) placeDeployed(ctx context.Context) (err error) {
	h.deployed, err = inventory.PlaceObjects(ctx, h.conn.client, h.key.Namespace, h.first.Objects)
	slices.SortFunc(h.deployed, func(a, b object.Object) int { return object.CompareRefs(a.Ref(), b.Ref()) })
	return err
}

// describeUpgrade returns the facts that hold for the objects and for the hooks.
func (h *helmPrediction) describeUpgrade() planner.HelmUpgrade {
	upgrade := planner.HelmUpgrade{
		Release:           h.key,
		FieldManager:      helm.Owner,
		Deployed:          map[object.Ref]map[string]any{},
		IsServerSide:      h.last.ServerSide || len(h.revisions) == 0,
		HasLaterRevisions: h.last.Status != helm.Deployed,
		KeepMarks:         h.course.KeepMarks,
	}
	if h.last.IsOfFlux {
		upgrade.FieldManager = helm.FluxManager
	}
	return upgrade
}

func (h *helmPrediction) newPlanner(upgrade planner.HelmUpgrade, user planner.Policy) planner.Planner {
	policy := planner.NewHelmPolicy(upgrade, user)
	policy.Rules = h.set.rules
	policy.FailOn = h.conn.loaded.FailOn(policy.FailOn)
	return planner.Planner{Cluster: h.conn.client, Policy: policy, Hasher: mask.Hasher{Secrets: h.set.liveSecrets}, Masker: h.conn.loader.Masker(false), Shell: h.conn.lookup.Commands()}
}

func (h *helmPrediction) compareWithRelease(ctx context.Context, user planner.Policy) (*objectPlan, error) {
	upgrade := h.describeUpgrade()
	var entries []state.Entry
	for _, o := range h.deployed {
		upgrade.Deployed[o.Ref()] = o.Body
		entries = append(entries, state.Entry{Key: state.KeyOf("", o)})
	}
	slices.SortFunc(entries, func(a, b state.Entry) int { return state.CompareKeys(a.Key, b.Key) })
	user.ForceConflicts = user.ForceConflicts || h.last.IsOfFlux
	in := planner.Input{Objects: h.markObjects(), Record: state.RecordOf("", entries), DefaultNamespace: h.key.Namespace}
	result, err := h.newPlanner(upgrade, user).Plan(ctx, planner.Inputs{
		Manifests:          []planner.Input{in},
		RuleList:           h.listRules(upgrade),
		CreatableNamespace: h.key.Namespace, // Helm can't install it from the chart
	})
	if err != nil {
		return nil, err
	}
	return h.set.newObjectPlan(result), nil
}

// markObjects returns the objects as Helm sends them. crds/ and a created Namespace aren't part of the release.
func (h *helmPrediction) markObjects() []object.Object {
	for _, o := range h.result.Objects {
		if !h.isFromCRDs(o) && !o.IfMissing {
			h.last.Controller.AddLabels(o.Body)
			h.key.AddMarks(o.Body)
		}
	}
	return h.result.Objects
}

func (h *helmPrediction) isFromCRDs(o object.Object) bool {
	return kinds.IsDefinition(o.Ref()) && slices.Contains(h.release.Definitions, o.Name())
}

// warnAboutGeneratedValues checks the Secrets that Helm writes. Our rules have no effect on them.
func (h *helmPrediction) warnAboutGeneratedValues(ctx context.Context, p *plan.Plan) (all plan.Findings, _ error) {
	var writes []releases.SecretWrite
	for _, o := range p.Objects {
		if o.Op.Writes() && object.IsSecret(o.Request.Send) {
			writes = append(writes, releases.SecretWrite{Ref: o.Ref, Live: o.Live, Desired: o.Request.Send})
		}
	}
	for _, run := range h.hooks.Runs {
		if object.IsSecret(run.Object.Body) {
			writes = append(writes, releases.SecretWrite{Ref: run.Ref, Live: h.hooks.Live[run.Ref], Desired: object.FoldStringData(run.Object.Body)})
		}
	}
	for _, write := range writes {
		_, findings, err := write.Check(ctx, h.result.SecretGenerators)
		if err != nil {
			return nil, err
		}
		all.Add(findings...)
	}
	return all, nil
}

// hideEditedSecrets hides the values of the live Secrets, which no revision has after a rotation by hand.
func (h *helmPrediction) hideEditedSecrets(ctx context.Context, d *planner.Draft) (planner.Decision, error) {
	live := slices.Collect(maps.Values(h.hooks.Live))
	for _, o := range d.Plan.Objects {
		live = append(live, o.Live)
	}
	h.set.hideLiveSecrets(h.conn.loader.Masker(false).With(live...).Secrets())
	return h.set.hideSecrets(ctx, d)
}

func (h *helmPrediction) listRemarks(p *plan.Plan) (findings plan.Findings) {
	results := []builder.Result{h.result}
	findings.Add(preflight.WarnAboutLostObjects(p, results)...)
	findings.Add(input.ListUnusedValues(results, nil)...)
	isTracked := func(o *plan.Object) bool { return fields.TextAt(o.Live, "metadata", "labels", state.PartOfLabel) != "" }
	switch {
	case len(h.revisions) == 0 && slices.ContainsFunc(p.Objects, isTracked):
		findings.Add(plan.Caution(plan.TypeHelmRelease,
			"Helm doesn't list release %s, and this plugin has taken over its objects: use plain diff, without --from helm", h.key.Name))
	case len(h.revisions) == 0:
		findings.Add(plan.Note(plan.TypeHelmRelease, "namespace %s has no release %s, so Helm installs it", h.key.Namespace, h.key.Name))
	}
	if next := h.result.Releases[0]; next.SkipsCRDs && len(h.revisions) > 0 && next.Chart.Version != h.first.Chart.Version {
		findings.Add(plan.Note(plan.TypeHelmRelease, "Helm doesn't upgrade the CRDs in the chart's crds/ folder, so they aren't compared"))
	}
	if key := h.release.DecisiveNull; key != "" {
		findings.Add(plan.NotChecked(plan.TypeHelmRelease,
			"not checked: what Helm 3 renders for release %s. This diff follows Helm 4, which treats the null at %s differently", h.key.Name, key))
	}
	switch {
	case h.last.IsOfFlux:
		findings.Add(plan.Note(plan.TypeHelmRelease,
			"%s owns release %s, so the diff shows an upgrade by Flux. Flux would undo one with Helm", h.last.Controller, h.key.Name))
	case h.last.Controller.Exists:
		findings.Add(plan.Note(plan.TypeHelmRelease, "%s owns release %s, and would undo an upgrade with Helm", h.last.Controller, h.key.Name))
	}
	return findings
}
