package release

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
)

// Request is the rendered application to install or upgrade.
type Request struct {
	// Namespace and Instance identify the application.
	Namespace, Instance string
	// Package and Version are installed. Helm shows them as the chart.
	Package, Version string
	// Objects and Hooks are the rendered objects with their labels. They aren't modified.
	Objects []object.Object
	Hooks   []helm.Hook
	// Render returns Objects and Hooks for a mode. It may be called several times. If it is nil,
	// they are the same in every mode.
	Render func(context.Context, Mode) ([]object.Object, []helm.Hook, error)
	// IsChanged reports whether the version or the settings have changed since the last apply.
	IsChanged bool
	// IsUnattended is set if no user has asked for this apply. It then waits for the APIs that templates check for.
	IsUnattended bool
	// UnknownAPIs returns the APIs that the rendered templates check for, and that don't answer. It may be nil.
	UnknownAPIs func() []string
	// UID is that of the Application, for its events.
	UID types.UID
	// Maintenance reports whether they were rendered for maintenance.
	Maintenance bool
	// Progress receives reports about the apply: one at the start, then at most one per
	// Service.ProgressEvery, and one at the end, even after a failure. Calls don't overlap.
	// It may be nil.
	Progress func(api.Tracking)
	// Begun receives the plan of a new revision, before it is applied. The plan only has findings if
	// Service.IsDev is set. Begun may be nil.
	Begun func(revision int, deadline time.Time, p *plan.Review)
	// HookValues are stored with a new revision: see Service.SavedValues.
	HookValues []byte
}

// Name returns the name of the release.
func (r Request) Name() string { return api.InstanceName(r.Namespace, r.Instance) }

// Checksum returns a checksum of the rendered objects and hooks.
func (r Request) Checksum() (string, error) {
	manifest, err := manifestOf(r.Objects)
	if err != nil {
		return "", err
	}
	sum := sha256.New224() // in hex it fits into a label, unlike SHA-256
	sum.Write([]byte(manifest))
	for _, h := range r.Hooks {
		text, err := yamlio.Encode(h.Object.Body)
		if err != nil {
			return "", fmt.Errorf("write %s: %w", h.Object.Ref(), err)
		}
		fmt.Fprintf(sum, "\x00%v %d %v\x00", h.Events, h.Weight, h.DeletePolicies)
		sum.Write(text)
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// Outcome is the result of an upgrade.
type Outcome struct {
	// Upgraded reports whether there is a new revision. If not, nothing was written.
	Upgraded bool
	// Why is the reason for upgrading or not.
	Why string
	// Revision is the number of the newest revision. Deployed reports whether it is
	// deployed.
	Revision int
	Deployed bool
	// Mode is the mode of the objects that were applied or found unchanged.
	Mode Mode
	// Expected are the objects that must exist in the cluster from now on.
	Expected []drift.Object
	// Warnings list settings without effect and ignored failures.
	Warnings []string
	// Ignored are the warnings about the record: which parts of it are ignored, and which
	// objects are left alone.
	Ignored []string
	// KeptClaims has a sentence for each claim that Deckhouse would have deleted.
	KeptClaims []string
	// Tracking is the last progress report. It is empty if nothing was applied.
	Tracking api.Tracking
}

// check returns an error if a required field is empty.
func (r Request) check() error {
	for _, part := range []struct{ what, value string }{
		{"namespace", r.Namespace}, {"instance", r.Instance}, {"package", r.Package}, {"version", r.Version},
	} {
		if part.value == "" {
			return errors.New("the release of an application needs its " + part.what)
		}
	}
	return nil
}
