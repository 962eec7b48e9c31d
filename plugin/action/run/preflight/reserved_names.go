package preflight

import (
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// RefuseReserved refuses objects that would overwrite a record of this tool. Without its record, a
// manifest no longer knows its objects.
func RefuseReserved(recordNamespace state.RecordNamespace, results []builder.Result) error {
	var found []error
	for _, r := range results {
		for _, o := range r.Objects {
			if isReserved(recordNamespace, o.Ref()) {
				found = append(found, fmt.Errorf("%s: the name of %s is reserved for this tool's records: choose another name or namespace",
					o.Origin, o.Ref()))
			}
		}
	}
	return errors.Join(found...)
}

func isReserved(recordNamespace state.RecordNamespace, ref object.Ref) bool {
	return state.IsSecretHistory(ref) ||
		((ref.Namespace == state.Namespace || ref.Namespace == recordNamespace.String()) && state.IsReserved(ref))
}
