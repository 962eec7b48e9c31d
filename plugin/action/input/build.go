package input

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host/trace"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/watchdog"
)

// BuildOptions define for which cluster manifests are built.
type BuildOptions struct {
	// Client is the cluster that charts ask for APIs and objects. Without it, charts use Helm's
	// defaults.
	Client *cluster.Client
	// Unresolved leaves out the values of generated Secrets.
	Unresolved bool
	// Namespaces has default namespaces by manifest. The default is the namespace of the
	// kubeconfig.
	Namespaces map[string]string
	// History returns how the releases of a manifest were rendered before. Without it, all charts
	// are installed.
	History func(manifest, namespace string) builder.History
	// HelmUpgrade and HideValues are those of builder.Builder.
	HelmUpgrade *builder.HelmUpgrade
	HideValues  func(values map[string]any)
	// Images has more arguments of --image for each manifest. Those of the source take precedence.
	Images map[string]override.Images
	// Values replace the overrides of the source for the charts of some manifests.
	Values map[string]override.Values
	// Deployed has the keys of --set and its variants that had an effect in the deployed revision of each manifest.
	Deployed map[string][]string
	// NeedsUnselected decides from the selected manifests whether the others are built. If it is nil, they are.
	// See builder.Builder.MaySkip for the parts that are built anyway.
	NeedsUnselected func(selected []builder.Result) bool
	// isComparison and allowsUnread set Constants and AllowsUnread of builder.Builder.
	isComparison, allowsUnread bool
}

// Built is the result of Build.
type Built struct {
	// Results has the objects of each manifest.
	Results []builder.Result
	// Rules are the built-in rules and those in the files. They apply to the whole run, so their
	// documents aren't among the objects.
	Rules rules.Config
	// OwnRules are Rules without the built-in ones.
	OwnRules rules.Config
	// Failed has the manifests whose objects are unknown. They can't be built, or a lookup of their
	// charts has failed.
	Failed []string
	// EmptyFiles are files without content that may have had objects.
	EmptyFiles []string
}

// building lets the runs of several environments build in turn. Kustomize keeps its schemas in global
// variables, and the later builds find their charts in the cache.
var building sync.Mutex

// Build builds all manifests.
func (loader *Loader) Build(ctx context.Context, l *Loaded, o BuildOptions) (*Built, error) {
	building.Lock()
	out, err := loader.BuildEach(ctx, l, o)
	building.Unlock()
	if err != nil {
		return nil, err
	}
	if loader.Hide != nil {
		loader.Hide(builder.SecretsOf(out.Results))
	}
	acceptsMistakes := l.Source.acceptsMistakes() || o.HelmUpgrade != nil // Helm won't stop either
	if !acceptsMistakes {
		if err := l.checkMistakes(out.Results); err != nil {
			return nil, err
		}
	}
	if err := loader.checkOverrides(l, out.Results, o.Deployed, acceptsMistakes); err != nil {
		return nil, err
	}
	out.Rules, err = rules.Defaults()
	if err != nil {
		return nil, err
	}
	loader.addRules(out, l.File.Tazuna.Spec.Rules)
	for i := range out.Results {
		r := &out.Results[i]
		rulesLoader := &rules.Loader{Lenient: l.Source.Lenient}
		found, objects, err := rulesLoader.Extract(r.Objects)
		for _, w := range rulesLoader.Warnings {
			loader.report(plan.Caution(plan.TypeInput, "%s", w))
		}
		if err != nil {
			return nil, err
		}
		loader.addRules(out, r.Rules.With(found))
		r.Objects = objects
	}
	for i := range out.Results {
		out.Results[i].Objects = rules.WithAdditionalLabels(&out.Rules, out.Results[i].Objects)
	}
	return out, nil
}

func (loader *Loader) addRules(b *Built, rules rules.Config) {
	for _, n := range rules.Notes() {
		loader.report(plan.Note(plan.TypeInput, "%s", n))
	}
	b.Rules = b.Rules.With(rules)
	b.OwnRules = b.OwnRules.With(rules)
}

// BuildEach builds each manifest and joins its parts. If a manifest isn't selected, only the
// identities of its objects matter. So the values of its generated Secrets stay unresolved. If it
// can't be built, the run deletes nothing.
func (loader *Loader) BuildEach(ctx context.Context, l *Loaded, o BuildOptions) (*Built, error) {
	if err := l.checkChartsBeforeBuild(); err != nil {
		return nil, err
	}
	common, err := loader.newBuilder(l, o)
	if err != nil {
		return nil, err
	}
	l.traceManifests(ctx)
	out := &Built{}
	var failed []error
	var unselected plan.Findings
	for i, part := range l.buildParts(ctx, common, o) {
		m := l.Manifests[i]
		r := part.result
		err := part.err
		if err == nil && loader.warnFailedLookups(r) {
			out.Failed = append(out.Failed, m.Name)
		}
		switch {
		case err != nil && !l.Selected[m.Name] && ctx.Err() == nil:
			out.Failed = append(out.Failed, m.Name)
			unselected.Add(plan.Caution(plan.TypeInput,
				"unselected manifest %s can't be built, so nothing is deleted in this run: %v", m.Name, err).In(m.Name))
		case err != nil:
			failed = append(failed, err)
		default:
			out.Results = addPart(out.Results, m.Name, r)
		}
		out.EmptyFiles = append(out.EmptyFiles, loader.WarnEmptyFiles(r.EmptyFiles, l.Source.AllowEmptyFiles)...)
	}
	if len(failed) > 0 {
		return out, l.File.SuggestEnvironment(failed...)
	}
	for _, f := range unselected {
		loader.report(f)
	}
	return out, nil
}

// WarnEmptyFiles warns about files without content. It returns those that keep the run from
// deleting objects.
func (loader *Loader) WarnEmptyFiles(files []string, allowed bool) []string {
	for _, file := range files {
		if allowed {
			loader.report(plan.Caution(plan.TypeEmptyFile, "%s is empty", file))
			continue
		}
		loader.report(plan.Caution(plan.TypeEmptyFile,
			"%s is empty: nothing is deleted in this run, because the file may be incomplete; delete the file, or use --allow-empty-files", file))
	}
	if allowed {
		return nil
	}
	return files
}

// warnFailedLookups warns about charts whose cluster lookups have failed, and reports whether there
// are any.
func (loader *Loader) warnFailedLookups(r builder.Result) bool {
	found := false
	for _, release := range r.Releases {
		for _, text := range release.Unanswered {
			loader.report(plan.Caution(plan.TypeInput, "manifest %s: release %s: %s: nothing is deleted in this run",
				r.Manifest, release.Name, text).In(r.Manifest))
			found = true
		}
	}
	return found
}

// ListUnusedValues returns the remarks about keys of values that have no effect. Those that a record knows are details.
func ListUnusedValues(results []builder.Result, records map[string]*state.Record) (remarks plan.Findings) {
	for _, r := range results {
		for _, release := range r.Releases {
			last, isRecorded := cmp.Or(records[r.Manifest], &state.Record{}).Rendering(release.Name, release.Namespace)
			for _, text := range release.UnusedValues {
				remark := plan.Caution(plan.TypeUnusedValue, "%s", text).In(r.Manifest)
				if (isRecorded && last.Inputs == release.Inputs) || slices.Contains(last.UnusedValues, state.HashUnusedValue(text)) {
					remark.Severity = plan.SeverityDetail
				}
				remarks.Add(remark)
			}
		}
	}
	return remarks
}

// unnamedContext stands for a cluster that has no context, such as that of a Pod.
const unnamedContext = "(none)"

// newBuilder creates the builder for the manifests.
func (loader *Loader) newBuilder(l *Loaded, o BuildOptions) (builder.Builder, error) {
	loader.repositories = cmp.Or(loader.repositories, &chartsource.Repositories{})
	b := builder.Builder{
		Files:           l.Source.revision,
		Stdin:           &standardInput{loader: loader},
		Environment:     l.Source.Environment,
		Lenient:         l.Source.Lenient,
		LookupEnv:       loader.LookupEnv,
		Unresolved:      o.Unresolved,
		Remote:          l.Source.RemoteBases,
		Run:             secretsource.RunCommand,
		HelmfileProgram: l.Source.HelmfileProgram,
		Repositories:    loader.repositories,
		SkipCRDs:        l.Source.SkipCRDs,
		FindGenerated:   l.Source.FindGenerated,
		Constants:       o.isComparison,
		AllowsUnread:    o.allowsUnread,
	}
	b.States = l.File.States
	b.Providers = secretsource.NewProviders(l.File.Tazuna.Spec.Providers, secretsource.RunCommand)
	b.Providers.Warn = func(text string) { loader.report(plan.Caution(plan.TypeSecret, "%s", text)) }
	var err error
	b.Registry, err = loader.Registries(l.Source.Offline, l.Source.NoCache)
	if err != nil {
		return b, err
	}
	if o.Client != nil {
		b.Cluster = &chartCluster{client: o.Client, loader: loader}
		b.Context = cmp.Or(o.Client.Context().Context, unnamedContext)
	}
	b.Namespace, err = loader.Namespace(l.Defaults())
	if err != nil {
		return b, fmt.Errorf("read the namespace of the kubeconfig: %w", err)
	}
	return b, nil
}

// traceManifests adds facts about the manifests to the trace of the run.
func (l *Loaded) traceManifests(ctx context.Context) {
	facts := []trace.Attribute{{Key: "manifests.count", Value: len(l.Manifests)}}
	if l.File.Path != "" {
		facts = append(facts, trace.Attribute{Key: "tazuna.yaml.path", Value: l.File.Path})
	}
	trace.Current(ctx).Set(facts...)
}

// buildTraced builds a manifest in a span, which has a name such as Kustomize.Build.
func buildTraced(ctx context.Context, b builder.Builder, m builder.Manifest) (builder.Result, error) {
	names := map[string]string{"genesissecret": "GenesisSecret", "oras": "ORAS"}
	ctx, span := trace.Start(ctx, cmp.Or(names[m.Type], upperFirst(m.Type))+".Build",
		trace.Attribute{Key: "manifest.name", Value: m.Name},
		trace.Attribute{Key: "manifest.type", Value: m.Type},
		trace.Attribute{Key: "manifest.path", Value: mask.BareURL(m.Path)},
	)
	r, err := watchdog.Wait(ctx, func() (builder.Result, error) { return b.Build(ctx, m) })
	span.Set(trace.Attribute{Key: "manifest.objects", Value: len(r.Objects)})
	span.End(err)
	return r, err
}

func upperFirst(word string) string {
	if word == "" {
		return ""
	}
	return strings.ToUpper(word[:1]) + word[1:]
}
