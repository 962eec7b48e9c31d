package secretsource

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// Provider reads the fields of items.
type Provider interface {
	// Check validates a source without reading its values.
	Check(s Source) error
	// Fetch returns the fields of the source's item. Its errors never contain a value.
	Fetch(ctx context.Context, s Source) (Fields, error)
}

// Fields maps the names of an item's fields to their values. Ambiguous lists names that
// several fields share. Their values must not be used.
type Fields struct {
	Values    Values
	Ambiguous []string
	// Open lists fields whose values the provider doesn't conceal, such as a region or
	// a user name. These values aren't masked outside of generated Secrets.
	Open []string
	// Warnings maps fields to a warning about their value.
	Warnings map[string]string
}

// Providers holds the providers by name.
type Providers struct {
	named map[string]Provider
	op    *onePassword
	// Warn receives warnings about values. It may be nil.
	Warn func(text string)
}

// NewProviders creates the declared providers and the default provider. run starts
// programs.
func NewProviders(declared []config.Provider, run Command) *Providers {
	op := &onePassword{run: run}
	all := &Providers{op: op, named: map[string]Provider{config.DefaultProvider: op}}
	for _, d := range declared {
		all.named[d.Name] = all.newProvider(d)
	}
	return all
}

func (p *Providers) newProvider(d config.Provider) Provider {
	switch d.Type {
	case config.ProviderEnvFile:
		return envFile{files: d.Files, path: d.Path, run: p.op.run}
	case config.ProviderTFState:
		return terraform{d.States, d.State}
	default: // config.ProviderOnePassword; the type was validated when the file was read
		return p.op
	}
}

// get returns the provider of a GenesisSecret file.
func (p *Providers) get(s *Secret) (Provider, error) {
	found, ok := p.named[s.Provider]
	if !ok {
		var names []string
		for name := range p.named {
			names = append(names, name)
		}
		slices.Sort(names)
		return nil, fmt.Errorf("%s: no provider named %q; known: %s", s.Path, s.Provider, strings.Join(names, ", "))
	}
	return found, nil
}

// Check validates the provider and the sources of a file without reading values.
func (p *Providers) Check(s *Secret) error {
	provider, err := p.get(s)
	if err != nil {
		return err
	}
	for _, source := range s.Sources {
		if err := provider.Check(source); err != nil {
			return fmt.Errorf("%s:%d: %w", s.Path, source.Line, err)
		}
	}
	return nil
}

// Resolve reads all values of a file from its provider. concealed lists the values that
// must be masked in every object.
func (p *Providers) Resolve(ctx context.Context, s *Secret) (values Values, concealed []string, err error) {
	if err := p.Check(s); err != nil {
		return nil, nil, err
	}
	provider, err := p.get(s)
	if err != nil {
		return nil, nil, err
	}
	values = Values{}
	for key, value := range s.Static {
		values[key] = value
	}
	for _, source := range s.Sources {
		fields, err := provider.Fetch(ctx, source)
		if err != nil {
			return nil, nil, fmt.Errorf("%s:%d: provider %s: %w", s.Path, source.Line, s.Provider, err)
		}
		if err := copyFields(values, s, source, fields); err != nil {
			return nil, nil, err
		}
		for _, item := range source.Items {
			text := fields.Warnings[item.Field]
			if text != "" && p.Warn != nil {
				p.Warn(text)
			}
			if !slices.Contains(fields.Open, item.Field) || mask.IsSecretName(item.MapTo) {
				concealed = append(concealed, fields.Values[item.Field])
			}
		}
	}
	return values, concealed, nil
}

// copyFields copies the required fields of a source into values.
func copyFields(values Values, s *Secret, source Source, fields Fields) error {
	for _, item := range source.Items {
		place := fmt.Sprintf("%s:%d: provider %s", s.Path, item.Line, s.Provider)
		value, found := fields.Values[item.Field]
		_, static := s.Static[item.MapTo]
		switch {
		case static:
			return fmt.Errorf("%s: key %q is in static too", place, item.MapTo)
		case slices.Contains(fields.Ambiguous, item.Field):
			return fmt.Errorf("%s: %s has several fields named %q: select the field by its id",
				place, describeSource(source), item.Field)
		case !found:
			return fmt.Errorf("%s: %s has no field %q", place, describeSource(source), item.Field)
		}
		values[item.MapTo] = value
	}
	return nil
}

func describeSource(s Source) string {
	if s.URI == "" {
		return "the source"
	}
	return s.URI
}

// OnePasswordField returns one field of a 1Password item. field is an ID, or a label if
// label is set.
func (p *Providers) OnePasswordField(ctx context.Context, vault, item, field string, label bool) (string, error) {
	fields, err := p.op.fields(ctx, vaultItem{vault: vault, item: item}, label)
	if err != nil {
		return "", err
	}
	value, found := fields.Values[field]
	switch {
	case slices.Contains(fields.Ambiguous, field):
		return "", fmt.Errorf("item %q of vault %q has several fields named %q", item, vault, field)
	case !found:
		return "", fmt.Errorf("item %q of vault %q has no field %q", item, vault, field)
	}
	return value, nil
}
