package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// Compare builds a source and its baseline, and plans the changes between them without a cluster.
// The effects are those of the selected objects.
func (loader *Loader) Compare(
	ctx context.Context, s Source, b Baseline, only report.Selection,
) (_ *plan.Review, err error) {
	l, err := loader.Load(s)
	if err != nil {
		return nil, err
	}
	base, err := b.open(ctx, l)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, base.revision.Close()) }()

	// A pull request often has no keys. Files of --against are the user's own.
	o := BuildOptions{isComparison: true, allowsUnread: b.Ref != "" || b.Environment != "", NeedsUnselected: builder.HasUnknownKinds}
	var seen []host.Notice
	desiredHost := *loader
	desiredHost.Notify = func(n host.Notice) { seen = append(seen, n); loader.Notify(n) }
	desired, err := desiredHost.buildSide(ctx, l, o)
	if err != nil {
		return nil, err
	}
	baseHost := desiredHost
	baseHost.Notify = func(n host.Notice) {
		n.Text = base.revision.RestorePaths(n.Text)
		if !slices.Contains(seen, n) {
			loader.Notify(host.Notice{Severity: n.Severity, Text: base.name + ": " + n.Text})
		}
	}
	old, err := baseHost.buildBaseline(ctx, base, l, o)
	if err = base.checkRevision(ctx, old, err); err != nil {
		return nil, fmt.Errorf("%s: %s", base.name, base.revision.RestorePaths(err.Error()))
	}
	if b.Ref != "" && b.Environment == "" {
		compareEnvironments(&desired, &old, s.Environment)
	}
	placeNamesakes(desired.objects, old.objects)
	p := base.compare(desired, old)
	p.PrependFindings(desiredHost.Findings)
	if b.Environment != "" { // no run changes one environment into another
		return p, nil
	}
	selected := report.SelectObjects(dropNamesakes(p.Plan), only)
	p.Findings.Add(effects.Finder{ComparesFiles: true}.Find(ctx, selected)...)
	judged := *p.Plan
	judged.FailOn = failon.Default().Then(l.FailOn(nil))
	p.Plan = &judged
	p.Operation = "apply"
	p.Obstacles = obstacle.FindInFindings(p, obstacle.OfflineDiff)
	return p, nil
}

// side is one side of a comparison.
type side struct {
	// objects and hooks belong to the selected manifests.
	objects []object.Object
	hooks   map[helm.Event][]object.Object
	// manifests has the manifest of each object and hook.
	manifests   map[object.Ref]string
	secretFiles []builder.SecretFile
	rules       rules.Config
	secrets     *mask.Secrets
	remarks     plan.Findings
	// isTazunaFile is false for plain objects.
	isTazunaFile bool
	hasCharts    bool
	// lacksUnselected is set if a manifest outside the selection doesn't build.
	lacksUnselected bool
	environments    []config.Environment
}

func (loader *Loader) buildSide(ctx context.Context, l *Loaded, o BuildOptions) (side, error) {
	built, err := loader.Build(ctx, l, o)
	if err != nil {
		return side{}, err
	}
	namespace, err := loader.Namespace(l.Defaults())
	if err != nil {
		return side{}, fmt.Errorf("read the namespace of the kubeconfig: %w", err)
	}
	for i := range built.Results {
		built.Results[i].DemoteFormNotes()
	}
	results, err := loader.FinishOffline(ctx, built.Results, namespace)
	if err != nil {
		return side{}, err
	}
	out := side{
		rules:        built.Rules,
		secrets:      builder.SecretsOf(results),
		manifests:    map[object.Ref]string{},
		hooks:        map[helm.Event][]object.Object{},
		isTazunaFile: l.File.DescribesProject,
	}
	results = slices.DeleteFunc(results, func(r builder.Result) bool { return !l.Selected[r.Manifest] })
	out.remarks = ListUnusedValues(results, nil)
	out.lacksUnselected = len(built.Failed) > 0
	out.environments = l.File.Declared
	for _, r := range results {
		out.objects = append(out.objects, r.Objects...)
		out.secretFiles = append(out.secretFiles, r.SecretFiles...)
		out.hasCharts = out.hasCharts || r.HasCharts
		for _, o := range r.Objects {
			out.manifests[o.Ref()] = r.Manifest
		}
	}
	for _, r := range results {
		if err := out.addHooks(ctx, r); err != nil {
			return side{}, err
		}
	}
	return out, nil
}

// compare plans the changes from the baseline's objects to the desired ones.
func (b *baseline) compare(desired, old side) *plan.Review {
	var notes []string
	var pairs planner.Pairs
	if b.pairing != pairByName {
		pairs = planner.PairAcrossNamespaces(desired.manifests, old.manifests)
		moves := pairs.DescribeNamespaces()
		if len(moves) > 0 {
			notes = append(notes, "objects are paired across namespaces: "+strings.Join(moves, ", "))
		}
	}
	if b.pairing == pairAndIgnoreNamespaces {
		old.objects = pairs.Rename(old.objects)
		for event, hooks := range old.hooks {
			old.hooks[event] = pairs.Rename(hooks)
		}
		pairs = nil
	}
	newFiles, oldFiles, note := b.compareSecretFiles(desired.secretFiles, old.secretFiles)
	// If one side masks a value, the other side masks it too.
	compared := *pairs.Against(append(desired.objects, newFiles...), append(old.objects, oldFiles...),
		new(desired.rules.With(old.rules)), desired.secrets.With(old.secrets))
	if !b.hasFiles || (desired.isTazunaFile && old.isTazunaFile) { // the output of build has no hooks
		for _, hook := range compareHooks(desired, old, pairs) {
			compared.Objects = append(compared.Objects, hook)
			if !hook.IsRemovedFromFiles() {
				desired.objects = append(desired.objects, hook.Desired)
			}
		}
	}
	out := plan.NewReview(&compared)
	out.Findings.Add(b.listNotes(desired.hasCharts || old.hasCharts)...)
	out.Findings.AddEach(plan.SeverityInfo, plan.TypeComparison, append(notes, note...))
	out.Findings.AddEach(plan.SeverityCaution, plan.TypeComparison, b.warnings)
	out.Findings.Add(desired.remarks...)
	out.Findings.AddCautions(plan.TypeInput, check.Names(desired.objects))
	out.Findings.Add(listNewWrongFields(desired, old)...)
	return out
}

// compareEnvironments adds an object to both sides for each environment that gets another target. As an object,
// the change counts in every view and in the exit code.
func compareEnvironments(desired, old *side, selected string) {
	describe := func(e config.Environment) object.Object {
		return object.Object{Origin: object.Origin{File: DefaultFile}, Body: map[string]any{
			"apiVersion": plan.APIVersion, "kind": "Environment", "metadata": map[string]any{"name": e.Name},
			"context": e.Context, "namespace": e.Namespace, "cluster": e.Cluster,
		}}
	}
	for _, e := range desired.environments {
		i := slices.Index(config.Names(old.environments), e.Name)
		isCompared := i >= 0 && e.Name == cmp.Or(selected, e.Name)
		if isCompared && !object.Equal(describe(e).Body, describe(old.environments[i]).Body) {
			desired.objects = append(desired.objects, describe(e))
			old.objects = append(old.objects, describe(old.environments[i]))
		}
	}
}

// placeNamesakes gives objects of an unknown kind their default namespaces, if a side has several of one name.
func placeNamesakes(sides ...[]object.Object) {
	isRepeated := map[object.Ref]bool{}
	for _, objects := range sides {
		defaultNamespaces := map[object.Ref]string{}
		for _, o := range objects {
			defaultNamespace, isSeen := defaultNamespaces[o.Ref()]
			isRepeated[o.Ref()] = isRepeated[o.Ref()] || (isSeen && defaultNamespace != o.DefaultNamespace)
			defaultNamespaces[o.Ref()] = o.DefaultNamespace
		}
	}
	for _, o := range slices.Concat(sides...) {
		if isRepeated[o.Ref()] && o.ScopeUnknown {
			o.Unstructured().SetNamespace(o.DefaultNamespace)
		}
	}
}
