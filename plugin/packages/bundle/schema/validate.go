package schema

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Check holds the options for validation.
type Check struct {
	// Old are the previous values with defaults. They are nil for a new installation and for a
	// change of the package's version. Rules with oldSelf need them.
	Old map[string]any
	// Rendering also checks x-required-for-helm.
	Rendering bool
}

// Fault is one mistake in values.
type Fault struct {
	Path string // "users[0].name"; "" means the whole document
	Text string // the expected and the actual type, never the value
	// File and Line are the position in the schema. Line 0 means unknown.
	File string
	Line int
}

// String returns one line: "replicas: wanted an integer, found text (openapi/settings.yaml:5)".
func (f Fault) String() string {
	text := f.Text
	if f.Path != "" {
		text = f.Path + ": " + text
	}
	if f.Line > 0 {
		return fmt.Sprintf("%s (%s:%d)", text, f.File, f.Line)
	}
	return text
}

// InvalidError lists the mistakes in settings or values.
type InvalidError struct {
	Kind   Kind
	Faults []Fault // at least one, in the order of their paths
}

// maxShown limits the number of faults in the text of an error.
const maxShown = 20

func (e *InvalidError) Error() string { return string(e.Kind) + ": " + e.DescribeFaults() }

// DescribeFaults returns the text of the error without its Kind.
func (e *InvalidError) DescribeFaults() string {
	lines := wording.Shorten(e.Faults, maxShown)
	if len(lines) == 1 {
		return lines[0]
	}
	return fmt.Sprintf("%d problems:\n  %s", len(e.Faults), strings.Join(lines, "\n  "))
}

// Validate checks values against the schema. Defaults must be filled in. Invalid values are an
// *[InvalidError]. Any other error is that of ctx. Rules are evaluated only if all types are
// correct.
func (s *Schema) Validate(ctx context.Context, values map[string]any, check Check) error {
	compiled := s.always
	if check.Rendering && s.rendering != nil {
		compiled = s.rendering
	}
	var whole any = values
	if values == nil {
		whole = map[string]any{}
	}
	faults := s.overflows(s.root, nil, whole)
	if len(faults) == 0 {
		faults = s.validate(compiled, whole)
	}
	if len(faults) == 0 {
		var old any
		if check.Old != nil {
			old = check.Old
		}
		var err error
		faults, err = s.evaluate(ctx, whole, old)
		if err != nil {
			return fmt.Errorf("%s: %w", s.kind, err)
		}
	}
	if len(faults) == 0 {
		return nil
	}
	slices.SortStableFunc(faults, func(a, b Fault) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Text, b.Text))
	})
	return &InvalidError{Kind: s.kind, Faults: slices.Compact(faults)}
}

func (s *Schema) validate(compiled *jsonschema.Schema, values any) []Fault {
	var invalid *jsonschema.ValidationError
	err := compiled.Validate(values)
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &invalid):
		return []Fault{{Text: "validation failed unexpectedly", File: s.source.file}}
	}
	fixOverflowErrors(invalid, values)
	return s.faults(invalid)
}
