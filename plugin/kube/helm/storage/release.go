package storage

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Release is one revision of a release.
type Release struct {
	// Namespace is the default for the objects. A controller may store the revision in another one.
	Namespace string
	// Objects are the rendered objects. They have no namespace if the chart doesn't set one. It is
	// empty if there is no such release.
	Objects []object.Object
	// ServerSide reports whether Helm applied them server-side. Helm then owns their fields.
	ServerSide bool
	// IsOfHelm3 is set if Helm 3 has written the revision, also as the library of another program.
	IsOfHelm3 bool
	// IsOfFlux is set if Flux has written the revision.
	IsOfFlux bool
	// Revision is Helm's number, and Status its word, such as deployed or failed.
	Revision int
	Status   string
	// Time is the start of the deployment, and UninstallTime that of an uninstallation. Each is zero if it is unknown.
	Time, UninstallTime time.Time
	Chart               Chart
	// Values are those that the user has given to Helm. They may be secret.
	Values map[string]any
	// Defaults are the values of the chart, and Hooks the objects of its hooks, with their templates as origins.
	Defaults map[string]any
	Hooks    []object.Object
	// Description is the user's text, or Helm's result. It may quote secret values.
	Description string
	// Controller is zero for a release of the program helm.
	Controller helm.Controller
}

// Chart has the fields of Chart.yaml that identify a chart.
type Chart struct {
	Name       string `json:"name"`
	Version    string `json:"version"`
	AppVersion string `json:"appVersion"`
}

// unfinished matches Helm's descriptions of a run that has failed or was killed.
var unfinished = regexp.MustCompile(`^((Release|Upgrade|Rollback) "[^"]*" failed|Preparing upgrade$|Initial install underway$)`)

// HasSucceeded reports whether Helm has deployed the revision completely. If a rollback can't write, Helm calls the
// revision before it superseded, even a failed one.
func (r Release) HasSucceeded() bool {
	if r.Status == "superseded" {
		return !unfinished.MatchString(r.Description)
	}
	return r.Status == helm.Deployed || r.Status == "uninstalled"
}

// IsRollback reports whether helm rollback has made the revision.
func (r Release) IsRollback() bool {
	return r.Status == "pending-rollback" || strings.HasPrefix(r.Description, "Rollback ")
}

// WasUninstalled also holds after a new installation. The revision no longer says whether it had worked.
func (r Release) WasUninstalled() bool {
	return r.Status == "uninstalled" || r.Description == "superseded by new release"
}

// FindSecrets returns the values with secret names, and those of the Secrets among the objects and hooks.
func FindSecrets(masker mask.Masker, releases ...Release) *mask.Secrets {
	var values, bodies []map[string]any
	for _, r := range releases {
		values = append(values, r.Values, r.Defaults)
		for _, o := range slices.Concat(r.Objects, r.Hooks) {
			bodies = append(bodies, o.Body)
		}
	}
	return masker.With(bodies...).Secrets().With(mask.GuessByName(values...))
}

// storedRelease has the fields of Helm's type that a Release needs.
type storedRelease struct {
	Namespace   string         `json:"namespace"`
	Manifest    string         `json:"manifest"`
	ApplyMethod string         `json:"apply_method"` // only Helm 4 has it
	Version     int            `json:"version"`
	Config      map[string]any `json:"config"`
	Info        struct {
		Status       string `json:"status"`
		LastDeployed string `json:"last_deployed"`
		Deleted      string `json:"deleted"`
		Description  string `json:"description"`
	} `json:"info"`
	Chart struct {
		Metadata Chart          `json:"metadata"`
		Values   map[string]any `json:"values"`
	} `json:"chart"`
	Hooks []struct {
		Path     string `json:"path"`
		Manifest string `json:"manifest"`
	} `json:"hooks"`
}

func decode(stored *unstructured.Unstructured) (Release, error) {
	var content storedRelease
	if err := helm.Decode(stored.Object, &content, helm.MaxReleaseBytes); err != nil {
		return Release{}, err
	}
	objects, unread := helm.ReadManifest(content.Manifest, "the manifest of the release")
	if unread != "" {
		return Release{}, errors.New(strings.TrimSuffix(unread, "; "))
	}
	var hooks []object.Object
	for _, h := range content.Hooks {
		found, _ := helm.ReadManifest(h.Manifest, h.Path) // Helm can't create a hook that isn't an object
		hooks = append(hooks, found...)
	}
	deployed, _ := time.Parse(time.RFC3339, content.Info.LastDeployed) // zero if Helm left it empty
	release := Release{
		Namespace:   cmp.Or(content.Namespace, stored.GetNamespace()),
		Objects:     objects,
		ServerSide:  content.ApplyMethod == "ssa",
		IsOfHelm3:   content.ApplyMethod == "",
		Chart:       content.Chart.Metadata,
		Values:      content.Config,
		Defaults:    content.Chart.Values,
		Hooks:       hooks,
		Description: content.Info.Description,
		Revision:    content.Version,
		Status:      chooseStatus(content.Info.Status, stored.GetLabels()[helm.StatusLabel]),
		Time:        deployed.UTC().Truncate(time.Second),
	}
	release.UninstallTime, _ = time.Parse(time.RFC3339, content.Info.Deleted) // zero if Helm left it empty
	release.Controller = findController(stored, release)
	release.IsOfFlux = release.Controller.IsFlux || isWrittenByFlux(stored)
	return release, nil
}

// chooseStatus only returns deployed if the content and the label agree, since Helm reads both. Either may be empty.
func chooseStatus(content, label string) string {
	if content == helm.Deployed {
		return cmp.Or(label, content)
	}
	return cmp.Or(content, label)
}

func findController(stored *unstructured.Unstructured, r Release) helm.Controller {
	for _, o := range r.Objects {
		if flux := helm.FindFlux(o.Body); flux.Exists {
			return flux
		}
	}
	if owners := stored.GetOwnerReferences(); len(owners) > 0 {
		return helm.Controller{Exists: true, Kind: owners[0].Kind, Namespace: stored.GetNamespace(), Name: owners[0].Name}
	}
	isElsewhere := r.Namespace != stored.GetNamespace() // the program helm can't do that
	return helm.Controller{Exists: isElsewhere || isWrittenByFlux(stored)}
}

func isWrittenByFlux(stored *unstructured.Unstructured) bool {
	return slices.ContainsFunc(stored.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return e.Manager == helm.FluxManager })
}
