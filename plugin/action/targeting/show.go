package targeting

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// selectToShow returns the records that -n selects for a command that reads. If it selects an installation for a
// command that writes, this is the same one.
func (q Request) selectToShow(records []state.Header) []state.Header {
	installations := filter(records, q.isInstallation)
	switch {
	case q.Namespace == "", q.FiltersObjects && len(installations) < 2:
		return records
	case q.FiltersObjects:
		return filter(records, func(h state.Header) bool { return !q.isInstallation(h) || q.usesNamespace(h) })
	}
	found := q.findMatches(installations)
	if len(found) > 0 {
		return found
	}
	return filter(records, func(h state.Header) bool {
		// A record without namespaced objects is in no namespace, so -n can't contradict it.
		isAnywhere := len(h.Namespaces) == 0 && !h.IsInstallation && len(installations) < 2
		return isAnywhere || q.usesNamespace(h) || q.mayRepeatFlag(h)
	})
}

func (q Request) usesNamespace(h state.Header) bool {
	return findNamespace(h) == q.Namespace || slices.Contains(h.Namespaces, q.Namespace)
}
