package runtime

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
)

// Desired is the desired state of an Application.
type Desired struct {
	Namespace, Name string
	UID             types.UID
	// Repository is the name of the PackageRepository. Registry is its address and
	// credentials.
	Repository string
	Registry   api.RegistrySpec
	Package    string
	Version    string
	// IsAutomatic is set if the controller has chosen Version.
	IsAutomatic bool
	// Settings are spec.settings without defaults. They may be nil.
	Settings map[string]any
	// Format is their settingsVersion, and AppliedFormat that of Applied.
	Format, AppliedFormat int
	Sizes                 []api.ResourceRequest
	Maintenance           bool
	// Edit changes when the files of the same version have changed.
	Edit string
	// Retry changes when the user asks to run failed tasks now.
	Retry string
	// Applied and AppliedVersion are the effective settings and the version of the last
	// apply, from the Application's status. They replace what this process has lost in a
	// restart. They aren't part of the desired state.
	Applied        map[string]any
	AppliedVersion string
	// KeepsData is set for a removal that only happens because the CRD of Applications is deleted.
	KeepsData bool
	// Installed is false before the first apply has succeeded, and during a suspension.
	Installed bool
}

// InstanceName returns NAMESPACE.NAME.
func (d Desired) InstanceName() string { return api.InstanceName(d.Namespace, d.Name) }

// lifecycleFields returns the fields that lifecycle.Decide compares.
func (d Desired) lifecycleFields() lifecycle.Desired {
	return lifecycle.Desired{
		Repository:  d.Repository,
		Package:     d.Package,
		Version:     d.Version,
		Source:      d.sourceID(),
		Edit:        d.Edit,
		Settings:    d.Settings,
		Format:      d.Format,
		Sizes:       d.Sizes,
		Maintenance: d.Maintenance,
	}
}

// sourceID identifies the registry settings without revealing credentials.
func (d Desired) sourceID() string {
	data, err := json.Marshal(d.Registry)
	if err != nil {
		return d.Registry.Repo // can't happen: the struct has only strings
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// registry returns the repository as templates see it.
func (d Desired) registry() render.Registry {
	r := d.Registry
	return render.Registry{
		Name:         d.Repository,
		Repository:   r.Repo,
		DockerConfig: r.DockerCfg,
		Login:        r.Login,
		Password:     r.Password,
		Scheme:       r.Scheme,
		CA:           r.CA,
	}
}

// Platform has the values that templates see as .Platform in addition to its defaults.
type Platform struct {
	Values map[string]any
	// Err is set if the values are invalid. Then nothing is rendered, because the defaults would
	// change hosts and other settings of running applications.
	Err error
}

// ClusterInfo has the properties of the cluster that requirements are checked against.
type ClusterInfo struct {
	// Kubernetes and Platform are versions, or "" if unknown.
	Kubernetes, Platform string
	// Bootstrapped reports whether the cluster is up.
	Bootstrapped bool
	// Modules maps enabled modules to their versions.
	Modules map[string]string
	// Needs maps modules to the modules they require, with version ranges.
	Needs map[string]map[string]string
}

// WithModules returns the facts with these modules.
func (f ClusterInfo) WithModules(all []api.Module) ClusterInfo {
	f.Modules = map[string]string{}
	f.Needs = map[string]map[string]string{}
	for i := range all {
		m := &all[i]
		if m.Enabled() {
			f.Modules[m.Name] = m.Properties.Version
			needs := m.Properties.Requirements
			if needs != nil {
				f.Needs[m.Name] = needs.Modules
			}
		}
	}
	return f
}

// Suspends returns the reason why the controller would uninstall an application with these
// requirements, or "".
func (f ClusterInfo) Suspends(r bundle.Requirements) string {
	s := schedule.New()
	_, _ = f.set(s) // a module in a cycle counts as disabled
	clusterInfo, modules := s.ClusterInfo()
	d := schedule.Decide(r, clusterInfo, modules)
	if !d.Unchecked {
		return d.Message
	}
	return ""
}

// set passes the facts to a scheduler. The error names modules that count as disabled.
func (f ClusterInfo) set(s *schedule.Scheduler) ([]schedule.Event, error) {
	events := s.SetClusterInfo(schedule.ClusterInfo{
		Kubernetes:   f.Kubernetes,
		Deckhouse:    f.Platform,
		Bootstrapped: f.Bootstrapped,
	})
	more, err := s.SetModules(f.nodes())
	return append(events, more...), err
}

func (f ClusterInfo) nodes() []schedule.Node {
	var all []schedule.Node
	for name, version := range f.Modules {
		all = append(all, moduleNode(name, version, f.Needs[name]))
	}
	return all
}

// moduleNode returns the scheduler's node for a module. A module with invalid requirements
// counts as disabled.
func moduleNode(name, version string, needs map[string]string) schedule.Node {
	n := schedule.Node{Kind: schedule.Module, Name: name, Version: version}
	for _, other := range slices.Sorted(maps.Keys(needs)) {
		wanted, err := bundle.ParseConstraint(needs[other])
		if err != nil {
			n.Disabled = fmt.Sprintf("properties.requirements.modules.%s: %s", other, err)
			continue
		}
		n.Requirements.Mandatory = append(n.Requirements.Mandatory, bundle.ModuleRequirement{
			Name:       other,
			Constraint: wanted,
		})
	}
	return n
}
