package bundle

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// reader reads the document of one file.
type reader struct{ yamlio.Reader }

// openDocument parses a file with one document. root is nil if the reader has a finding.
func openDocument(data []byte, file string, d yamlio.Dialect) (r *reader, root *yamlio.Node) {
	r = &reader{yamlio.Reader{File: file, Dialect: d}}
	root = r.Document(data)
	if root == nil && r.Findings() == 0 {
		r.FoundAt(0, "", "is empty")
	}
	return r, root
}

// findings returns all errors and warnings.
func (r *reader) findings() []yamlio.Finding {
	all := slices.Concat(WithSeverity(r.Faults, Error), WithSeverity(r.Warnings, Warning))
	sortFindings(all)
	return all
}

// mapping parses a mapping with known fields. The platform ignores unknown keys. An unknown key
// is an error if it looks like a misspelt known key. It is also an error if strict is set,
// because ignoring it would weaken a requirement. Otherwise it is a warning.
func (r *reader) mapping(value *yamlio.Node, at string, strict bool, fields []yamlio.Field) bool {
	before := r.Unknown
	defer func() { r.Unknown = before }()
	r.Unknown = func(key *yamlio.Node, at string, known []string) {
		if strict || wording.Correct(key.Value, known) != "" {
			r.Found(key, at, "unknown field %q%s", key.Value, wording.DidYouMean(key.Value, known))
		} else {
			r.Warn(key, at, "unknown field %q, which the platform ignores", key.Value)
		}
	}
	return r.Mapping(value, at, fields...)
}

// constraint parses a version constraint.
func (r *reader) constraint(value *yamlio.Node, at string) Constraint {
	return r.parseConstraint(r.Text(value, at), value, at)
}

func (r *reader) parseConstraint(text string, n *yamlio.Node, at string) Constraint {
	c, err := ParseConstraint(text)
	if err != nil {
		r.Found(n, at, "%s", err)
	}
	return c
}
