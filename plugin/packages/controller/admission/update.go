package admission

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
)

// CheckUpdate checks the settings of an installed Application against the published schema of
// another version. The error contains no setting that one of the versions marks as secret.
func CheckUpdate(
	ctx context.Context, masker mask.Masker, app *api.Application, installed, next *api.ApplicationPackageVersion,
) error {
	given, err := decodeMapping(app.Spec.Settings)
	if err != nil {
		return err
	}
	applied, err := decodeMapping(app.Status.LastAppliedConfiguration)
	if err != nil {
		return err
	}
	schemas, err := ReadSchemas(next)
	if err != nil {
		return err
	}
	sources := values.Sources{Schemas: schemas, Conversions: toConversions(next)}
	change := values.Change{
		Applied:       applied,
		NewVersion:    true,
		Format:        max(app.Spec.SettingsVersion, 1),
		AppliedFormat: installed.SettingsVersion(),
	}
	_, refusalErr := sources.Settings(ctx, given, change)
	if refusalErr == nil {
		return nil
	}
	former, err := ReadSchemas(installed)
	if err != nil {
		return err
	}
	return masker.With(mask.AsSecret(schemas.Secrets(given), former.Secrets(given), former.Secrets(applied))).ScrubError(refusalErr)
}
