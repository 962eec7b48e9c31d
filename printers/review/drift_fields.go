package review

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// DriftedField is a changed field without its values. Its texts are escaped. Authors may be empty.
type DriftedField struct{ Path, Authors string }

// ListDriftedFields names the fields of a drifted object as PrintDrift does.
func ListDriftedFields(o report.Object, options printers.Options) []DriftedField {
	var out []DriftedField
	for _, c := range o.Changes() {
		path := newKindLabeler(o.Kind).newLabel(c.Path).String()
		out = append(out, DriftedField{path, layout{Options: options}.authors(c.Difference.Authors)})
	}
	return out
}
