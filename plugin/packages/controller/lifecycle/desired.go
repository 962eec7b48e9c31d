package lifecycle

import (
	"reflect"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Desired is the desired state of an application, as far as it affects the decision.
type Desired struct {
	// Repository, Package and Version identify the bundle. Source covers everything else
	// that determines its content, such as the address and credentials of the repository.
	Repository, Package, Version string
	Source                       string
	// Edit changes when the user edits the files of the version.
	Edit string
	// Settings are spec.settings without defaults.
	Settings map[string]any
	Format   int
	Sizes    []api.ResourceRequest
	// Maintenance stops changes to the application's objects, so that users can change
	// them.
	Maintenance bool
}

// Trigger is the reason for a reconciliation.
type Trigger string

// The triggers of a reconciliation.
const (
	VersionChanged     Trigger = "VersionChanged"
	SettingsChanged    Trigger = "SettingsChanged"
	MaintenanceChanged Trigger = "MaintenanceChanged"
	HookValuesChanged  Trigger = "HookValuesChanged"
	PlatformChanged    Trigger = "PlatformChanged"
	DriftDetected      Trigger = "DriftDetected"
	DesiredChanged     Trigger = "DesiredStateChanged"
)

// Decide returns the events that a change of the desired state causes. before is nil for a new
// application.
func Decide(before *Desired, now Desired) []Occurrence {
	if before == nil {
		return []Occurrence{{NewVersion, string(DesiredChanged)}}
	}
	hasOtherSource := before.Repository != now.Repository ||
		before.Package != now.Package ||
		before.Version != now.Version ||
		before.Edit != now.Edit
	if hasOtherSource {
		return []Occurrence{{NewVersion, string(VersionChanged)}}
	}
	var all []Occurrence
	if before.Source != now.Source {
		all = append(all, Occurrence{NewSource, string(DesiredChanged)})
	}
	switch {
	case hasOtherSettings(before, now):
		all = append(all, Occurrence{NewSpec, string(SettingsChanged)})
	case before.Maintenance != now.Maintenance:
		all = append(all, Occurrence{NewSpec, string(MaintenanceChanged)})
	}
	return all
}

func hasOtherSettings(before *Desired, now Desired) bool {
	return !object.Equal(orEmpty(before.Settings), orEmpty(now.Settings)) ||
		before.Format != now.Format ||
		!reflect.DeepEqual(before.Sizes, now.Sizes)
}

// orEmpty makes nil settings equal to {}.
func orEmpty(settings map[string]any) map[string]any {
	if settings == nil {
		return map[string]any{}
	}
	return settings
}
