package api

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// These are the modes of updates.
const (
	UpdateManual    = "Manual"
	UpdateAutoPatch = "AutoPatch"
	UpdateAuto      = "Auto"
)

// AnnotationApplyNow names a version that an Application installs outside its windows.
const AnnotationApplyNow = "application.deckhouse.io/apply-now"

// UpdatePolicy says which versions are installed automatically, and when.
type UpdatePolicy struct {
	// Mode is UpdateManual if it is empty.
	Mode          string         `json:"mode,omitempty"`
	Windows       []UpdateWindow `json:"windows,omitempty"`
	BlockOnAlerts *BlockOnAlerts `json:"blockOnAlerts,omitempty"`
}

// Automatic reports whether the controller chooses versions. The policy may be nil.
func (p *UpdatePolicy) Automatic() bool {
	return p != nil && (p.Mode == UpdateAuto || p.Mode == UpdateAutoPatch)
}

// UpdateWindow is a time of day in UTC. Without days, it is daily.
type UpdateWindow struct {
	From string   `json:"from"`
	To   string   `json:"to"`
	Days []string `json:"days,omitempty"`
}

// BlockOnAlerts is accepted for Deckhouse's manifests, and has no effect.
type BlockOnAlerts struct {
	Enabled  bool   `json:"enabled,omitempty"`
	Severity *int64 `json:"severity,omitempty"`
}

// UpdateStatus has the versions ahead of an Application.
type UpdateStatus struct {
	// Plan lists the steps to the highest reachable version, in every mode.
	Plan []string `json:"plan,omitempty"`
	// AutomaticVersion is the version that an automatic mode has chosen.
	AutomaticVersion string `json:"automaticVersion,omitempty"`
	// Notified is only set by Deckhouse.
	Notified *Notified `json:"notified,omitempty"`
}

// Notified is an announced update.
type Notified struct {
	Version string      `json:"version"`
	Time    metav1.Time `json:"time"`
}

// TargetVersion returns spec.packageVersion. An automatic mode prefers a higher chosen or installed version.
func (a *Application) TargetVersion() string {
	target := a.Spec.PackageVersion
	for _, version := range []string{a.InstalledVersion(), cmp.Or(a.Status.Update, &UpdateStatus{}).AutomaticVersion} {
		if a.Spec.Update.Automatic() && kinds.IsHigherVersion(version, target) {
			target = version
		}
	}
	return target
}

// InstalledVersion returns the version of the last apply, or "".
func (a *Application) InstalledVersion() string {
	c := a.Status.CurrentVersion
	if c != nil {
		return c.Version
	}
	return ""
}
