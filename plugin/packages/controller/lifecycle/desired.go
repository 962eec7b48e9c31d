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
	// Settings are spec.settings without defaults.
	Settings map[string]any
	Format   int
	Sizes    []api.ResourceRequest
	// Maintenance stops changes to the application's objects, so that users can change
	// them.
	Maintenance bool
}

// Kind is the operation that a change needs.
type Kind string

// The kinds, from the smallest to the largest operation.
const (
	Nothing     Kind = "nothing"
	Reconfigure Kind = "reconfigure"
	Replace     Kind = "update"
)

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

// Decision is an operation with its reasons.
type Decision struct {
	Kind     Kind
	Triggers []Trigger
}

// Decide compares the previous desired state with the current one. before is nil for a new
// application.
func Decide(before *Desired, now Desired) Decision {
	if before == nil {
		return Decision{Replace, []Trigger{DesiredChanged}}
	}
	d := Decision{Kind: Nothing}
	add := func(kind Kind, trigger Trigger) {
		if d.Kind != Replace {
			d.Kind = kind
		}
		d.Triggers = append(d.Triggers, trigger)
	}
	if before.Repository != now.Repository || before.Package != now.Package || before.Version != now.Version {
		add(Replace, VersionChanged)
	}
	if before.Source != now.Source {
		add(Replace, DesiredChanged)
	}
	if !object.Equal(orEmpty(before.Settings), orEmpty(now.Settings)) || before.Format != now.Format || !reflect.DeepEqual(before.Sizes, now.Sizes) {
		add(Reconfigure, SettingsChanged)
	}
	if before.Maintenance != now.Maintenance {
		add(Reconfigure, MaintenanceChanged)
	}
	return d
}

// orEmpty makes nil settings equal to {}.
func orEmpty(settings map[string]any) map[string]any {
	if settings == nil {
		return map[string]any{}
	}
	return settings
}
