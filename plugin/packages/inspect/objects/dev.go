package objects

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/overview"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// devInstance is an instance of "packages dev". The cluster has neither its Application nor its schemas.
type devInstance struct {
	app *api.Application
	// secrets has the settings and values that the schemas mark as secret.
	secrets map[string]any
}

// FindDev returns a reader whose only application is the instance that "packages dev" runs.
func FindDev(
	ctx context.Context, client *cluster.Client, dev debug.Client, name string, now time.Time,
) (*Applications, error) {
	dev.Masker.Show = false
	masked, err := dev.Instance(ctx, name)
	if _, isUnknown := errors.AsType[*debug.NotHeldError](err); isUnknown {
		return nil, fmt.Errorf(`"packages dev" hasn't installed %s yet: its output names the lint errors`, name)
	}
	if err != nil {
		return nil, err
	}
	dev.Masker.Show = true
	plain, err := dev.Instance(ctx, name)
	if err != nil {
		return nil, err
	}
	app, err := overview.NewDevApplication(masked, now)
	if err != nil {
		return nil, err
	}
	secrets := mask.AsSecret(listMasked(plain.Values, masked.Values), listMasked(plain.Status.Settings, masked.Status.Settings))
	return &Applications{Client: client, dev: &devInstance{app: app, secrets: secrets}}, nil
}

// listMasked returns the values that differ in their masked copy.
func listMasked(plain, masked map[string]any) []any {
	var secrets []any
	for _, leaf := range report.Leaves(plain) {
		if leaf.Text(plain) != leaf.Text(masked) {
			secrets = append(secrets, leaf.Value)
		}
	}
	return secrets
}

// IsDev reports whether the reader is a result of FindDev.
func (a *Applications) IsDev() bool { return a.dev != nil }
