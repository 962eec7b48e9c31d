package render

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
)

// Inputs has the inputs for Prepare.
type Inputs struct {
	// Settings are the user's settings. If they are nil, Prepare creates example settings.
	Settings map[string]any
	// Format is the settingsVersion of Settings. 0 is the latest.
	Format int
	// Complete adds example values for those that hooks would set.
	Complete bool
	// Patches are the earlier values patches of hooks.
	Patches output.ValuesPatch
}

// Prepared is a package with its settings and values, ready to render.
type Prepared struct {
	Bundle  *bundle.Bundle
	Sources *values.Sources
	// Template is nil if the package has no templates.
	Template *Template
	// Settings are the effective settings. Values are all values.
	Settings, Values map[string]any
	// Guessed reports whether the settings are example settings.
	Guessed bool
	// Secrets are the values that the schemas mark as secret.
	Secrets []any
	// ownValues are Values without the examples for the results of hooks.
	ownValues map[string]any
}

// ErrNoExample means that the schema refuses the invented settings. That is no mistake of the package.
var ErrNoExample = errors.New("can't invent valid settings: use --settings, or add an x-example to the schema")

// CheckValues validates the values. It ignores the faults that only invented values cause.
func (p *Prepared) CheckValues(ctx context.Context, check schema.Check) error {
	return keepSharedFaults(p.Sources.Check(ctx, p.Values, check), p.Sources.Check(ctx, p.ownValues, check))
}

// keepSharedFaults returns the faults of err that the same check also finds without invented values.
func keepSharedFaults(err, withoutInventedErr error) error {
	invalid, isInvalid := errors.AsType[*schema.InvalidError](err)
	if !isInvalid {
		return err
	}
	own, _ := errors.AsType[*schema.InvalidError](withoutInventedErr)
	invalid.Faults = slices.DeleteFunc(invalid.Faults, func(f schema.Fault) bool {
		return own == nil || !slices.Contains(own.Faults, f)
	})
	if len(invalid.Faults) == 0 {
		return nil
	}
	return invalid
}

// Prepare loads the schemas and templates of a bundle, and computes settings and values without
// a cluster. The findings are those of the schemas. If one of them is an Error, Prepare also
// returns an error.
func Prepare(ctx context.Context, b *bundle.Bundle, in Inputs) (*Prepared, []yamlio.Finding, error) {
	set, findings := schema.Load(b.SettingsSchema, b.ValuesSchema)
	if err := bundle.AsError(findings); err != nil {
		return nil, findings, err
	}
	p := &Prepared{Bundle: b, Sources: &values.Sources{Schemas: set, Conversions: b.Conversions}}
	if err := p.read(); err != nil {
		return nil, findings, err
	}
	if err := p.compute(ctx, in); err != nil {
		return nil, findings, err
	}
	return p, findings, nil
}

func (p *Prepared) read() (err error) {
	if !p.Bundle.Renders {
		return nil
	}
	p.Template, err = New(p.Bundle)
	if err != nil {
		return err
	}
	p.Sources.Static, err = p.Template.Static()
	return err
}

func (p *Prepared) compute(ctx context.Context, in Inputs) error {
	given := in.Settings
	p.Guessed = given == nil
	if p.Guessed {
		given = p.Sources.Guess()
		in.Format = 0
	}
	var err error
	p.Settings, err = p.Sources.Settings(ctx, given, values.Change{Format: in.Format})
	s := p.Sources.Schemas.Settings
	if err != nil && p.Guessed && s != nil {
		p.Settings, err = p.Sources.Settings(ctx, s.SmallestExample(), values.Change{})
		if err != nil {
			_, defaultsErr := p.Sources.Settings(ctx, map[string]any{}, values.Change{})
			noExampleErr := fmt.Errorf("%w: %s", ErrNoExample, err.Error()) // keepSharedFaults changes err
			if sharedErr := keepSharedFaults(err, defaultsErr); sharedErr != nil {
				return sharedErr
			}
			return noExampleErr
		}
	}
	if err != nil {
		return err
	}
	computed, err := p.Sources.Values(p.Settings, in.Patches)
	if err != nil {
		return err
	}
	p.Values = computed.Values
	p.ownValues = computed.Values
	if in.Complete {
		p.Values = p.Sources.Complete(p.Values)
	}
	p.Secrets = append(p.Sources.Schemas.Secrets(p.Settings), p.Sources.Schemas.Secrets(p.Values)...)
	return nil
}

// Render renders the prepared package. It sets Settings, Values and Secrets of the request. It
// returns an error if a value that x-required-for-helm requires is missing.
func (p *Prepared) Render(ctx context.Context, r Request) (*Result, error) {
	if p.Template == nil {
		return nil, fmt.Errorf("render package %s: %w", p.Bundle.Definition.Name, ErrNoChart)
	}
	s := p.Sources.Schemas.Values
	if s != nil && s.RequiresForRendering() {
		if err := p.CheckValues(ctx, schema.Check{Rendering: true}); err != nil {
			return nil, fmt.Errorf("render package %s: %w", p.Bundle.Definition.Name, err)
		}
	}
	r.Settings = p.Settings
	r.Values = p.Values
	r.Secrets = p.Secrets
	r.Masker = p.HideSettings(r.Masker, r.Instance, nil)
	return p.Template.Render(ctx, r)
}

// HideSettings returns a masker that also hides the user's secret settings wherever they occur. A setting is secret by
// its schema or by its name, as in the controller. Example settings aren't secret. result may be nil. The names and
// images of its objects stay visible.
func (p *Prepared) HideSettings(m mask.Masker, of Instance, result *Result) mask.Masker {
	if p.Guessed {
		return m
	}
	var bodies []map[string]any
	if result != nil {
		for _, o := range result.All() {
			bodies = append(bodies, o.Body)
		}
	}
	tracker := mask.NewTracker(of.String(), p.Bundle.Definition.Name)
	tracker.NoteNames(bodies)
	tracker.NoteValues(p.Settings)
	return tracker.AddTo(m.With(mask.AsSecret(p.Sources.Schemas.Secrets(p.Settings))))
}
