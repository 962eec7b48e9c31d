package builder

import (
	"context"
	"errors"
	"io"
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// Manifest describes one input of a build.
type Manifest struct {
	// Name is the name of the manifest. It is empty for files that don't belong to a
	// named manifest.
	Name string
	// Type is the name of one of Types.
	Type string
	// Path is a file, a directory, or "-" for Builder.Stdin.
	Path string
	// DefaultNamespace is the namespace for namespaced objects that have none. If it is
	// empty, Finish uses its own default.
	DefaultNamespace string
	// Namespace replaces the namespaces of all objects, unless it is empty.
	Namespace string
	// CreateNamespace creates the namespace of the objects if it is missing.
	CreateNamespace bool
	// Recursive includes the subdirectories of a directory.
	Recursive bool
	// AllowEmpty allows a manifest without objects.
	AllowEmpty bool
	// Inline is content that replaces the file. Path is then only used in messages. A
	// manifest with Inline can only be built once.
	Inline io.Reader
	// Options are the options that only this manifest type has.
	Options any
	// Within restricts all reads to a directory, if it is set. It is used for
	// artifacts, which may be untrusted.
	Within string
}

// Type is a manifest type. To add a type, create a file with a function that returns
// it, and add the function to Types.
type Type struct {
	config.Type
	// build returns the objects in the order of the source.
	build buildFunc
	// charts lists the charts of a manifest. It is nil for types that render no charts.
	charts func(ctx context.Context, b Builder, m Manifest) ([]ChartUse, error)
	// followsHelm is set if the objects are those that Helm would apply, so the marks of other tools skip none.
	followsHelm bool
}

type buildFunc func(ctx context.Context, b Builder, m Manifest) (content, error)

// Types lists all manifest types. It is the only place that names all of them.
func Types() []Type {
	return []Type{
		genesisType(),
		helmType(),
		helmfileType(),
		kustomizeType(),
		orasType(),
		yamlType(),
	}
}

// ConfigTypes returns the manifest types for config.LoadOptions.
func ConfigTypes() []config.Type {
	var all []config.Type
	for _, t := range Types() {
		all = append(all, t.Type)
	}
	return all
}

// HasReleases reports whether manifests of a type can render charts.
func HasReleases(name string) bool {
	t, known := typeNamed(name)
	return known && t.charts != nil
}

func typeNamed(name string) (Type, bool) {
	for _, t := range Types() {
		if t.Name == name {
			return t, true
		}
	}
	return Type{}, false
}

// FromConfig returns the Manifest for an entry of a tazuna.yaml.
func FromConfig(m config.Manifest) Manifest {
	return Manifest{
		Name:             m.Name,
		Type:             m.Type,
		Path:             m.Path,
		DefaultNamespace: m.DefaultNamespace,
		Recursive:        m.Recursive,
		Options:          m.Options,
		Namespace:        m.Namespace,
		CreateNamespace:  m.CreateNamespace,
	}
}

// Result is the outcome of building a manifest.
type Result struct {
	Manifest string
	// DefaultNamespace is the manifest's own default namespace. If it is empty, Finish
	// sets it to its own default.
	DefaultNamespace string
	// Objects are in the order of the source.
	Objects []object.Object
	// Rules is the kapp configuration that was found among the objects.
	Rules rules.Config
	// Warnings are messages for the user, in the order of the source.
	Warnings []object.Warning
	// EmptyFiles lists input files without any content. A program that is still writing
	// such a file, or that failed, may have left out objects. The list is empty for a
	// manifest without objects.
	EmptyFiles []string
	// EmptyValues lists values files without any content.
	EmptyValues []string
	// Releases are the rendered charts with their hooks.
	Releases []Release
	// Skipped are the objects of the files that are neither applied nor pruned. Finish doesn't give them a namespace.
	Skipped []object.Object
	// OtherContexts are the releases of a helmfile that are left out because of their kubeContext.
	OtherContexts []Release
	// Text is printed after the manifest is applied. It is secret.
	Text string
	// AlwaysSync is set if the manifest must be applied on every run, even if the
	// record says that it is unchanged.
	AlwaysSync bool
	// Secrets are values from a secret source. Objects of other manifests may contain
	// them too.
	Secrets *mask.Secrets
	// SecretFiles is only set with Builder.AllowsUnread.
	SecretFiles []SecretFile
	// Overrides are those of Builder.Overrides that the manifest uses. An item may be repeated.
	Overrides []override.Item
	// ReplacedImages are the images of the files that overrides have replaced. An image may be repeated.
	ReplacedImages []string
	// UnusedOverrides has the reason for each key of --set or --set-string that a chart doesn't use.
	UnusedOverrides map[override.Item]chart.UnusedKey
	// HasCharts is set if the manifest has rendered a chart, even in a kustomization.
	HasCharts bool
	// IsIncomplete is set if Builder.MaySkip has left out a chart, a kustomization or a file. Objects and Releases are incomplete then.
	IsIncomplete bool
	// SecretGenerators are the releases, also in a kustomization, whose Secrets may have generated values.
	SecretGenerators []SecretGenerator
	// Claimed maps objects to the earlier manifest that also contains them, with
	// different content. The earlier manifest owns these objects. Finish sets it.
	Claimed map[object.Ref]Place
}

// DemoteFormNotes makes details of the warnings about the form of the files, which would accompany every release.
func (r *Result) DemoteFormNotes() {
	for i, w := range r.Warnings {
		r.Warnings[i].IsDetail = w.IsDetail || w.IsForm
	}
}

// Disputes returns a *DuplicateError for each object in Claimed, in the order of the
// objects. It is for callers that create no plan. A plan refuses these objects itself.
func (r Result) Disputes() error {
	var all []error
	for _, o := range r.Objects {
		if first, ok := r.Claimed[o.Ref()]; ok {
			all = append(all, &DuplicateError{Ref: o.Ref(), First: first, Second: Place{r.Manifest, o}})
		}
	}
	return errors.Join(all...)
}

// Add appends another part of the same manifest.
func (r *Result) Add(part Result) {
	r.Objects = append(r.Objects, part.Objects...)
	r.Skipped = append(r.Skipped, part.Skipped...)
	r.Warnings = append(r.Warnings, part.Warnings...)
	r.Rules = r.Rules.With(part.Rules)
	r.Releases = append(r.Releases, part.Releases...)
	r.OtherContexts = append(r.OtherContexts, part.OtherContexts...)
	r.Text += part.Text
	r.AlwaysSync = r.AlwaysSync || part.AlwaysSync
	r.IsIncomplete = r.IsIncomplete || part.IsIncomplete
	r.Secrets = r.Secrets.With(part.Secrets)
	r.EmptyFiles = append(r.EmptyFiles, part.EmptyFiles...)
	r.SecretFiles = append(r.SecretFiles, part.SecretFiles...)
	r.SecretGenerators = append(r.SecretGenerators, part.SecretGenerators...)
	r.Overrides = append(r.Overrides, part.Overrides...)
	if r.UnusedOverrides == nil {
		r.UnusedOverrides = map[override.Item]chart.UnusedKey{}
	}
	maps.Copy(r.UnusedOverrides, part.UnusedOverrides)
	r.ReplacedImages = append(r.ReplacedImages, part.ReplacedImages...)
}

// SecretsOf returns the secrets of all results.
func SecretsOf(results []Result) *mask.Secrets {
	all := make([]*mask.Secrets, len(results))
	for i, r := range results {
		all[i] = r.Secrets
	}
	return mask.Join(all)
}

// Release is a chart that a manifest renders.
type Release struct {
	// Name and Namespace are the values that the chart's templates saw. Namespace is
	// the namespace of the chart's objects that have none. If it is empty, they use the
	// namespace of the run.
	Name, Namespace string
	// RunNamespace is that namespace of the run.
	RunNamespace string
	// Chart only has a name and a version if the program helmfile has rendered the release. Either may be unknown.
	Chart chart.Metadata
	// Hooks are objects that only exist for an event.
	Hooks []helm.Hook
	// Needs has the keys of the releases that come first, also through the needs of those.
	Needs []helm.Key
	// Objects identifies the other objects of the release. Namespace is empty if
	// neither the chart nor the release sets one.
	Objects []object.Ref
	// Definitions has the names of the CRDs among Objects that come from crds/. SkipsCRDs is set if the chart
	// has such files, and they are left out.
	Definitions []string
	SkipsCRDs   bool
	// Values are those that the user has given. They are nil if the program helmfile has rendered the release.
	Values map[string]any
	// ValuesOfFiles are Values without --set and its variants.
	ValuesOfFiles map[string]any
	// OverriddenKeys has the keys of the values that each override sets, by its name.
	OverriddenKeys map[string][]string
	// FindFinalValues returns Values merged over the defaults of the chart. It is nil if Values is.
	FindFinalValues func() (map[string]any, error)
	// FindValuesWithoutFlags is FindFinalValues for ValuesOfFiles.
	FindValuesWithoutFlags func() (map[string]any, error)
	// Unanswered are sentences about questions of the chart that the cluster couldn't
	// answer. The chart may have left out objects that the cluster needs, so nothing must
	// be deleted.
	Unanswered []string
	// KeptValues has the secret values of each object for which a random function has returned the live value.
	KeptValues map[object.Ref][]string
	// LostValues couldn't be kept in that way.
	LostValues []LostValue
	// UnusedValues are warnings about keys of the values that have no effect.
	UnusedValues []string
	// DecisiveNull is the key of a null for which Helm 3 may render something else. It is only set for a HelmUpgrade.
	DecisiveNull string
	// Revision and Inputs describe the rendering: 1 for an installation and more for an upgrade, and
	// a hash of the chart and its values. Exists is set if the release was installed before.
	Revision int
	Inputs   string
	Exists   bool
	// ReadsMode is set for an installed release whose chart may render something else for its next revision.
	ReadsMode bool
	// FindRevisionUsers renders the release again, and returns the workloads whose Pod templates depend on
	// .Release.Revision. It is only set for an installed release whose chart mentions that value.
	FindRevisionUsers func(ctx context.Context) ([]object.Ref, error)
	// UpgradeHooks are the hooks as an upgrade renders them. They are only set for a comparison of files.
	UpgradeHooks []helm.Hook
	// MayGainUpgradeHooks is set for an installation whose chart may render such hooks only in an upgrade.
	MayGainUpgradeHooks bool
	// UpgradeImages are the names of the images in an upgrade. They are only set for an installed release that is
	// still rendered as an installation.
	UpgradeImages []string
	// InstallOnly are the parts that the chart renders only for an installation.
	InstallOnly []InstallOnly
	// HookSamples has each of Hooks with constants instead of generated values. See HasHookSamples.
	HookSamples []helm.Hook
	// FindHookSamples renders the release again to get HookSamples. It is only set if the program
	// helmfile has rendered the release.
	FindHookSamples func(ctx context.Context) ([]helm.Hook, error)
	// Notes is the output of NOTES.txt. NotesSecrets has the secrets that the notes may contain
	// besides those of the release's objects.
	Notes        string
	NotesSecrets []map[string]any
}

// Cluster gives charts information about the cluster.
type Cluster interface {
	// Capabilities returns the APIs and the version of the cluster.
	Capabilities(ctx context.Context) (chart.Capabilities, error)
	// Lookup reads objects for templates. See chart.LookupFunc.
	Lookup(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error)
}

// Builder builds manifests. The zero value builds local files, without standard input,
// providers, a cluster or a cache.
//
// It isn't safe to build two kustomizations concurrently, not even with two Builders,
// because kustomize keeps its schema in a global variable.
type Builder struct {
	// Files has the input files. nil is the disk.
	Files *git.Tree
	// Stdin is the content for the path "-".
	Stdin io.Reader
	// Environment is the selected environment. If it is empty, templates of a helmfile
	// see "default".
	Environment string
	// Namespace is the namespace of releases for which no manifest sets one. The
	// default is "default".
	Namespace string
	// Lenient turns errors about unknown fields in files of a manifest into warnings.
	Lenient bool
	// LookupEnv reads an environment variable. If it is nil, no variable is set.
	LookupEnv func(name string) (string, bool)
	// Providers return the values of generated Secrets. If it is nil, only 1Password is
	// declared, and reading from it fails.
	Providers *secretsource.Providers
	// Unresolved skips the values of generated Secrets. Providers are validated but not
	// read. In a helmfile, a placeholder replaces such a value, and Result.Secrets
	// contains the placeholder.
	Unresolved bool
	// MaySkip only builds the charts, kustomizations and files that may affect other manifests. It still fetches and
	// reads the others, and decrypts the values of charts.
	MaySkip bool
	// Registry holds the connection settings for registries and chart repositories.
	Registry registry.Options
	// Repositories keeps the indexes of chart repositories between builds. It may be nil.
	Repositories *chartsource.Repositories
	// History decides whether charts are installed or upgraded. If it is nil, all are installed.
	History History
	// HelmUpgrade replaces History if Helm itself will upgrade the release.
	HelmUpgrade *HelmUpgrade
	// HideValues gets the values of each chart before its templates can quote them in an error. It may be nil.
	HideValues func(values map[string]any)
	// SkipCRDs leaves out crds/ of all charts.
	SkipCRDs bool
	// FindGenerated sets Object.Generated for the objects and hooks of charts.
	FindGenerated bool
	// FindUnusedValues sets Release.UnusedValues, also if the chart and its values are those of the last apply.
	FindUnusedValues bool
	// Cluster is the cluster for which charts are rendered. It may be nil.
	Cluster Cluster
	// Context is the name of the cluster's context in the kubeconfig. It is empty without a cluster.
	Context string
	// Remote lets kustomize fetch remote files and bases over HTTP and with the program
	// git.
	Remote bool
	// TempDir is the parent of temporary directories for artifacts. The default is the
	// system's directory.
	TempDir string
	// Run runs the programs sops and helmfile. It may be nil.
	Run secretsource.Command
	// HelmfileProgram allows the program helmfile for all manifests.
	HelmfileProgram bool
	// States are the Terraform states for variables. It may be nil.
	States *tfstate.States
	// Overrides change the images of all objects and the values of all charts.
	Overrides override.Overrides
	// Constants replaces random values and the time in charts, so that two builds can be compared.
	// AllowsUnread replaces secret values that can't be read with placeholders. The objects of such
	// builds must not be applied.
	Constants, AllowsUnread bool

	collected        *collected
	secretGenerators *secretGenerators
}

// providers returns the providers for secret values.
func (b Builder) providers() *secretsource.Providers {
	if b.Providers != nil {
		return b.Providers
	}
	return secretsource.NewProviders(nil, b.run)
}

func (b Builder) fetcher() chartsource.Fetcher {
	return chartsource.Fetcher{Files: b.Files, Registry: b.Registry, Repositories: b.Repositories}
}

// Remote returns the chart, or the directory in an artifact, of a manifest that has no path.
func (m Manifest) Remote() string {
	switch o := m.Options.(type) {
	case *helmOptions:
		return mask.BareURL(o.repository) + " " + mask.BareURL(o.chart)
	case *orasOptions:
		return o.target
	}
	return ""
}
