package report

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Instances has all applications of a controller, as "packages dump" prints them. The JSON has
// the format of Deckhouse.
type Instances struct {
	// Apps maps NAMESPACE.INSTANCE to applications.
	Apps map[string]Instance `json:"apps"`
}

// Names lists the applications, for -o name.
func (i *Instances) Names() []string { return instanceNames(i.Apps) }

func instanceNames[T any](all map[string]T) []string {
	names := slices.Sorted(maps.Keys(all))
	for i, name := range names {
		names[i] = "application.deckhouse.io/" + name
	}
	return names
}

// Instance is the state of one application in the controller.
type Instance struct {
	Status    InstanceStatus `json:"status"`
	Name      string         `json:"name"`
	Namespace string         `json:"namespace"`
	// Path is the directory with the files of the package. It is "" before the download.
	Path string `json:"path"`
	// Running means that the package is loaded and its hooks are enabled.
	Running    bool              `json:"running"`
	Definition Definition        `json:"definition"`
	Repository Repository        `json:"repository"`
	Digests    map[string]string `json:"digests"`
	Values     map[string]any    `json:"values"`
	Hooks      []string          `json:"hooks"`
	// LastRuns has the last run of each hook since the package was loaded.
	LastRuns map[string]LastRun `json:"lastRuns,omitempty"`
	// HookStates has the state of each binding of each hook.
	HookStates []HookState `json:"hookStates,omitempty"`
	// Origins maps the path of each value to "default", "settings" or a hook.
	Origins map[string]string `json:"origins,omitempty"`
	// Warnings are problems that no condition shows.
	Warnings []string `json:"warnings,omitempty"`
}

// LastRun is the last run of a hook.
type LastRun struct {
	// Began is the start time in RFC 3339 format. Took is a Go duration.
	Began string `json:"began"`
	Took  string `json:"took"`
	// Why names the bindings that triggered the run.
	Why string `json:"why"`
	// Error is the reason why the run failed, or "".
	Error string `json:"error,omitempty"`
	// Runs is the number of all runs. Failures is the number of failed runs.
	Runs     int `json:"runs"`
	Failures int `json:"failures,omitempty"`
	// Failing counts the scheduled runs that have failed since the last successful one.
	Failing int `json:"failing,omitempty"`
}

// InstanceStatus is the status of an application in the controller.
type InstanceStatus struct {
	Version    string      `json:"version"`
	Conditions []Condition `json:"conditions"`
	// Tracking is the progress of the last apply, as in status.tracking of the Application.
	Tracking any            `json:"tracking"`
	Settings map[string]any `json:"settings"`
	URLs     []URL          `json:"urls"`
}

// DecodeTracking returns the progress of the last apply, or nil before the first one.
func (s InstanceStatus) DecodeTracking() (*api.Tracking, error) {
	data, err := json.Marshal(s.Tracking)
	if err != nil {
		return nil, err
	}
	var tracking *api.Tracking
	err = json.Unmarshal(data, &tracking)
	return tracking, err
}

// Condition is a condition of the controller or of an Application.
type Condition struct {
	Type               string `json:"type"`
	Status             string `json:"status"`
	Reason             string `json:"reason,omitempty"`
	Message            string `json:"message,omitempty"`
	LastTransitionTime string `json:"lastTransitionTime,omitempty"`
}

// URL is an endpoint of an application.
type URL struct {
	URL         string `json:"url"`
	Description string `json:"description,omitempty"`
}

// Definition has the parts of package.yaml that "packages dump" prints.
type Definition struct {
	Name           string             `json:"name"`
	Version        string             `json:"version"`
	Stage          string             `json:"stage,omitempty"`
	Requirements   Requirements       `json:"requirements"`
	Licensing      map[string]Edition `json:"licensing,omitempty"`
	DisableOptions *DisableOptions    `json:"disableOptions,omitempty"`
}

// Requirements are the requirements of a package on the cluster. "" means any version.
type Requirements struct {
	Kubernetes string              `json:"kubernetes,omitempty"`
	Deckhouse  string              `json:"deckhouse,omitempty"`
	Modules    *ModuleRequirements `json:"modules,omitempty"`
}

// ModuleRequirements maps names of modules to version constraints. Null means any version.
type ModuleRequirements struct {
	Mandatory   map[string]*string `json:"mandatory,omitempty"`
	Conditional map[string]*string `json:"conditional,omitempty"`
	AnyOf       []ModuleGroup      `json:"anyOf,omitempty"`
	NoneOf      []ModuleGroup      `json:"noneOf,omitempty"`
}

// ModuleGroup is a named group of modules.
type ModuleGroup struct {
	Name    string             `json:"name"`
	Members map[string]*string `json:"members"`
}

// Edition is the availability of the package in one edition of the platform.
type Edition struct {
	Available        bool     `json:"available"`
	EnabledInBundles []string `json:"enabledInBundles,omitempty"`
}

// DisableOptions has texts for user interfaces that remove an instance.
type DisableOptions struct {
	Confirmation bool              `json:"confirmation"`
	Messages     map[string]string `json:"messages,omitempty"`
}

// Repository is the repository of the package.
type Repository struct {
	Name         string `json:"name"`
	Repository   string `json:"repository"`
	DockerConfig string `json:"dockercfg,omitempty"`
	Login        string `json:"login,omitempty"`
	Password     string `json:"password,omitempty"`
	Scheme       string `json:"scheme,omitempty"`
	CA           string `json:"ca,omitempty"`
}
