package instance

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
)

// RefusedError means that a program of the package rejected the settings.
type RefusedError struct{ File, Message string }

// Error names the program and its message.
func (e *RefusedError) Error() string { return "settings: " + e.describe() }

func (e *RefusedError) describe() string { return e.File + ": refused: " + e.Message }

// DescribeInvalidSettings returns the text of an error for a sentence that already names the settings. It
// returns "" if the error says anything else.
func DescribeInvalidSettings(err error) string {
	if e, ok := errors.AsType[*RefusedError](err); ok && e.Error() == err.Error() {
		return e.describe()
	}
	e, ok := errors.AsType[*schema.InvalidError](err)
	if ok && e.Kind == schema.Settings && e.Error() == err.Error() {
		return e.DescribeFaults()
	}
	return ""
}

// MaxSettings limits the size of settings as JSON with their defaults, in bytes. They are
// stored in the status of the Application, next to the settings in its spec. The server
// accepts objects of at most 1.5 MiB, and the managed fields list every field once more.
const MaxSettings = 512 << 10

// LargeError means that the settings exceed MaxSettings.
type LargeError struct {
	Instance string
	Bytes    int
}

// Error names the instance and both sizes.
func (e *LargeError) Error() string {
	return fmt.Sprintf("settings of %s: wanted at most %d KiB as JSON including defaults, found %d KiB",
		e.Instance, MaxSettings>>10, (e.Bytes+1<<10-1)>>10)
}

// effectiveSettings returns the user's settings with defaults, within MaxSettings.
func (i *Instance) effectiveSettings(
	ctx context.Context, given map[string]any, change values.Change,
) (map[string]any, error) {
	effective, err := i.sources.Settings(ctx, given, change)
	if err != nil {
		return nil, err
	}
	data, err := object.EncodeJSON(effective)
	if err != nil {
		return nil, err
	}
	if len(data) > MaxSettings {
		return nil, &LargeError{Instance: i.id.String(), Bytes: len(data)}
	}
	return effective, nil
}

// Configure computes the settings and values from the user's settings. The check programs
// of the package run unless they have already accepted equal settings. After an error, the
// previous settings and values stay. The warnings come from check programs that accept the
// settings.
func (i *Instance) Configure(
	ctx context.Context, given map[string]any, change values.Change,
) (warnings []string, err error) {
	unlock, err := i.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	effective, err := i.effectiveSettings(ctx, given, change)
	if err != nil {
		return nil, err
	}
	digest, err := values.Digest(effective)
	if err != nil {
		return nil, err
	}
	if digest != i.agreed() {
		warnings, err = i.check(ctx, effective)
		if err != nil {
			return nil, err
		}
	}
	computed, err := i.sources.Values(effective, i.accepted())
	if err != nil {
		return nil, err
	}
	if err := i.sources.Check(ctx, computed.Values, schema.Check{Old: i.Values()}); err != nil {
		return nil, err
	}
	given, err = i.sources.Convert(ctx, given, change.Format)
	if err != nil {
		return nil, err
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.given = given
	i.settings = effective
	i.values = computed.Values
	i.checked = digest
	i.configured = true
	return warnings, nil
}

// Assume sets settings without checking them. An uninstall needs it to run the hooks even
// if the settings are now invalid.
func (i *Instance) Assume(ctx context.Context, effective map[string]any) error {
	unlock, err := i.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	computed, err := i.sources.Values(effective, i.accepted())
	if err != nil {
		return err
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.settings = effective
	i.values = computed.Values
	return nil
}

// Judge checks settings like Configure, but changes nothing.
func (i *Instance) Judge(
	ctx context.Context, given map[string]any, change values.Change,
) (warnings []string, err error) {
	effective, err := i.effectiveSettings(ctx, given, change)
	if err != nil {
		return nil, err
	}
	return i.check(ctx, effective)
}

// check runs every check program of the package. It scrubs their output of secrets in the
// given settings, which the instance doesn't know yet.
func (i *Instance) check(ctx context.Context, settings map[string]any) (warnings []string, err error) {
	masker := i.masker.With(mask.AsSecret(i.shared.Schemas.Secrets(settings)))
	for _, c := range i.set.Checks {
		validation, err := i.runner.CheckSettings(ctx, c, settings)
		if err != nil {
			return nil, masker.ScrubError(err)
		}
		if !validation.Valid {
			return nil, &RefusedError{File: c.File, Message: masker.Scrub(validation.Message)}
		}
		for _, w := range validation.Warnings {
			warnings = append(warnings, fmt.Sprintf("settings: %s: %s", c.File, masker.Scrub(w)))
		}
	}
	return warnings, nil
}

func (i *Instance) agreed() string {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.checked
}

func (i *Instance) accepted() output.ValuesPatch {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.patches
}

func joinErrors(firstErr, secondErr error) error {
	if secondErr == nil {
		return firstErr // keeps the type of the error
	}
	return errors.Join(firstErr, secondErr)
}
