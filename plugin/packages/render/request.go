package render

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Instance names an application.
type Instance struct{ Namespace, Name string }

// String returns the name of the release: NAMESPACE.NAME.
func (i Instance) String() string { return i.Namespace + "." + i.Name }

// Engine renders a chart like chart.Chart.Render.
type Engine func(ctx context.Context, c *chart.Chart, r chart.Request) (*chart.Result, error)

// Request has all inputs for rendering, except the package.
type Request struct {
	Instance Instance
	// Settings are the effective settings, and Values are all values; see package
	// render/values.
	Settings, Values map[string]any
	// Secrets are values that errors must not contain; see schema.Schema.Secrets.
	Secrets  []any
	Registry Registry
	// Platform overrides values of DefaultPlatform.
	Platform     map[string]any
	Capabilities chart.Capabilities
	// Lookup implements the template function lookup. Nil means that there is no cluster. It is
	// only called for the namespace of the instance.
	Lookup chart.LookupFunc
	// Engine renders the chart. Nil means rendering in this process, without limits.
	Engine Engine
	// Kinds reports which kinds are cluster-scoped. An application can't create or read their
	// objects. Nil knows no kinds.
	Kinds confine.Kinds
	// Revision is the number of the release, from 1. Upgrade sets .Release.IsUpgrade instead of
	// .Release.IsInstall.
	Revision int
	Upgrade  bool
	// Maintenance adds the label that allows users to change objects manually.
	Maintenance bool
	// Sizes are spec.resourceRequests.
	Sizes []api.ResourceRequest
	// Debug receives the output of debug functions, also if rendering fails. It may be nil. Known
	// secrets are masked, unless ShowSecrets is set.
	Debug       chart.DebugFunc
	ShowSecrets bool
	// Masker hides secrets in errors and in the output for Debug.
	Masker mask.Masker
	// Tracker receives the values that the templates have read from Secrets. It may be nil.
	Tracker *mask.Tracker
}

// maxInstanceName is the maximum length of an application's name.
const maxInstanceName = 24

// check reports names that a cluster would reject.
func (r Request) check() error {
	var faults []error
	if reasons := validation.IsDNS1123Label(r.Instance.Name); len(reasons) > 0 {
		faults = append(faults, fmt.Errorf("instance name %q: %s", r.Instance.Name, strings.Join(reasons, "; ")))
	} else if len(r.Instance.Name) > maxInstanceName {
		faults = append(faults, fmt.Errorf("instance name %q has %d characters, wanted at most %d",
			r.Instance.Name, len(r.Instance.Name), maxInstanceName))
	}
	if reasons := validation.IsDNS1123Label(r.Instance.Namespace); len(reasons) > 0 {
		faults = append(faults, fmt.Errorf("namespace %q: %s", r.Instance.Namespace, strings.Join(reasons, "; ")))
	}
	return errors.Join(faults...)
}

// space returns the space that the instance is confined to.
func (r Request) space() confine.Space {
	return confine.Space{Namespace: r.Instance.Namespace, Kinds: r.Kinds}
}

// lookup implements the template function lookup. It rejects access outside the space of the
// instance.
func (r Request) lookup(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
	err := r.space().CheckLookup(apiVersion, kind, namespace, name)
	if err != nil {
		return nil, err
	}
	if r.Lookup == nil {
		return nil, nil
	}
	return r.Lookup(ctx, apiVersion, kind, namespace, name)
}

// DefaultPlatform returns the values of .Platform if the caller doesn't override them. They
// describe a cluster with an ingress controller and a certificate issuer with common names. An
// empty version means chart.DefaultKubeVersion.
func DefaultPlatform(kubeVersion string) map[string]any {
	if kubeVersion == "" {
		kubeVersion = chart.DefaultKubeVersion
	}
	return map[string]any{
		"applications": map[string]any{
			"publicDomainTemplate": "%s-%s.example.com", // instance, namespace
			"ingressClass":         "nginx",
			"https": map[string]any{
				"mode":        "CertManager",
				"certManager": map[string]any{"clusterIssuerName": "letsencrypt"},
			},
		},
		"discovery": map[string]any{
			"clusterDomain":     "cluster.local",
			"kubernetesVersion": strings.TrimPrefix(kubeVersion, "v"),
		},
		"deckhouseVersion": "dev",
		"deckhouseEdition": "CE",
	}
}

// PlatformValues returns .Platform.
func (r Request) PlatformValues() map[string]any {
	return chart.MergeValues(DefaultPlatform(r.Capabilities.KubeVersion), r.Platform)
}

// roots returns the data for templates besides .Values.
func (t *Template) roots(r Request) (map[string]any, error) {
	registry, err := r.Registry.template()
	if err != nil {
		return nil, err
	}
	images := map[string]any{}
	for name, digest := range t.images {
		images[name] = r.Registry.image(t.name, digest)
	}
	return map[string]any{
		"Application": map[string]any{
			"Instance": map[string]any{"Name": r.Instance.Name, "Namespace": r.Instance.Namespace},
			"Package": map[string]any{
				"Name": t.name, "Version": t.version, "Images": images, "Registry": registry,
			},
			"Settings": chart.Numbers(r.Settings),
		},
		"Platform": r.PlatformValues(),
	}, nil
}
