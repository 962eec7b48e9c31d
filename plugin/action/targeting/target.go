package targeting

import (
	"cmp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Use is what a command does with its targets.
type Use int

const (
	// Show reads any number of records.
	Show Use = iota
	// Single needs one record, and changes no values of objects.
	Single
	// Build compares or applies files. Its record may be new.
	Build
	// Undo deletes objects, or rolls them back.
	Undo
)

// Request has everything that decides about the targets for one manifest, except the records.
type Request struct {
	Use      Use
	Manifest string
	// Environment is the value of -e. IsEnvironmentEmpty is set if the user has typed an empty one.
	Environment        string
	IsEnvironmentEmpty bool
	// Qualifier is the end of the argument NAME/QUALIFIER, unless the file declares it as an environment. It may be nil.
	Qualifier *string
	// Namespace is the value of -n, and Moves that of --change-namespace.
	Namespace string
	Moves     bool
	// FiltersObjects is set for Show if -n selects objects. Otherwise it selects records with all their objects.
	FiltersObjects bool
	// Context and ContextNamespace are those of the kubeconfig. HasContextNamespace is false if it names no namespace.
	Context, ContextNamespace string
	HasContextNamespace       bool
	// RecordNamespace is the namespace in which the command keeps its records.
	RecordNamespace state.RecordNamespace
	File            *config.File
	// Built is nil unless the manifest was built.
	Built *Built
	// Former is a record of another name or environment whose objects the files build. It replaces a new record.
	// It may be nil.
	Former *state.Header
	// HasAllRecords is set if Resolve gets every record of the manifest.
	HasAllRecords bool
	Invocation    Invocation
}

// Built has the facts about a manifest that only its build shows.
type Built struct {
	// FollowsNamespace is set if objects get their namespace from the run.
	FollowsNamespace bool
	// Namespaces are those that the objects name.
	Namespaces []string
}

// Target is what a command is about.
type Target struct {
	// Context names the cluster.
	Context  string
	Manifest string
	// Qualifier is that of the record: see state.Address.
	Qualifier string
	// RecordNamespace is the namespace of the record.
	RecordNamespace state.RecordNamespace
	// Namespace is the namespace for objects whose manifest has none. FormerNamespace is the recorded one, if
	// the user has chosen another.
	Namespace, FormerNamespace string
	// NamespaceOrigin is that of the record after the command.
	NamespaceOrigin state.NamespaceOrigin
	// TypedNamespace is the value of -n. HasNewFlag is set if no earlier apply of the record had it.
	TypedNamespace string
	HasNewFlag     bool
	// ContextErr is the reason why an apply from this context must not change the target. It is usually nil.
	ContextErr error
	// IsInstallation is set if a namespace selects the record. HasOthers is set if the manifest is known to
	// have other installations.
	IsInstallation, HasOthers bool
	// IsAssumed is set for the only environment of a manifest, if the user hasn't named it.
	IsAssumed bool
	// Record is the address of the chosen record. For a new record, it lacks the place.
	Record state.Address
	// Name selects the target again as an argument. selector is the value of -n that must follow, or "".
	Name       string
	selector   string
	invocation Invocation
}

// IsFurtherInstallation reports whether the record is that of an installation other than the first.
func (t Target) IsFurtherInstallation() bool { return t.IsInstallation && t.Qualifier != "" }

// Describe returns the target for a record that is already chosen. The record may not exist yet. records
// are the known records of its manifest.
func (q Request) Describe(h state.Header, records ...state.Header) Target {
	t := Target{
		Context:         q.Context,
		Manifest:        q.Manifest,
		Qualifier:       h.Qualifier,
		RecordNamespace: q.RecordNamespace,
		TypedNamespace:  q.Namespace,
		IsInstallation:  q.isInstallation(h),
		HasNewFlag:      q.hasNewFlag(h),
		ContextErr:      q.checkContext(h),
		Record:          h.Address,
		Name:            q.chooseName(h),
		invocation:      q.chooseInvocation(h),
	}
	t.HasOthers = slices.ContainsFunc(records, func(other state.Header) bool {
		return q.isInstallation(other) && other.Qualifier != h.Qualifier
	})
	t.IsAssumed = h.Qualifier != "" && !t.IsInstallation && q.Environment == "" && q.Qualifier == nil
	t.Namespace, t.FormerNamespace = q.chooseNamespace(h.DefaultNamespace)
	t.NamespaceOrigin = q.chooseOrigin(h, t.Namespace)
	t.selector = q.chooseSelector(t, h)
	return t
}

// chooseNamespace prefers the recorded namespace to that of the context. Otherwise another kubeconfig would
// create all objects a second time.
func (q Request) chooseNamespace(recorded string) (namespace, former string) {
	chosen := cmp.Or(q.Namespace, q.File.Environment.Namespace)
	if q.Use != Build || chosen == "" {
		return cmp.Or(recorded, chosen, q.ContextNamespace), ""
	}
	m, _ := q.File.FindManifest(q.Manifest)
	if m.DefaultNamespace != "" || recorded == chosen {
		return chosen, ""
	}
	return chosen, recorded
}

// isInstallation reports whether a namespace selects a record. If the file declares the name of an
// installation, it becomes that environment.
func (q Request) isInstallation(h state.Header) bool {
	if h.Qualifier == "" {
		return !h.IsUnclear
	}
	return h.IsInstallation && !q.isDeclared(h.Qualifier)
}

func (q Request) isDeclared(environment string) bool {
	_, found := config.FindEnvironment(q.File.Declared, environment)
	return found
}

func (q Request) mayFollowNamespace() bool { return q.Built == nil || q.Built.FollowsNamespace }

// FormatName returns the argument that selects a record among several: NAME/ENVIRONMENT or NAME/NAMESPACE.
func FormatName(h state.Header) string {
	return h.Manifest + "/" + cmp.Or(h.Qualifier, findNamespace(h))
}

// findNamespace returns the namespace of an installation, or "".
func findNamespace(h state.Header) string {
	if len(h.Namespaces) == 0 || h.IsInstallation || slices.Contains(h.Namespaces, h.DefaultNamespace) {
		return h.DefaultNamespace
	}
	return h.Namespaces[0]
}

// DescribeHelmRelease returns the target for a release that Helm owns. The qualifier of its address is its namespace.
func (q Request) DescribeHelmRelease(at state.Address) Target {
	return Target{
		Context:        q.Context,
		Manifest:       at.Manifest,
		Qualifier:      at.Qualifier,
		Namespace:      at.Qualifier,
		IsInstallation: true,
		Record:         at,
		Name:           at.String(),
		invocation:     Invocation{Commands: q.Invocation.Commands, isOfHelm: true},
	}
}
