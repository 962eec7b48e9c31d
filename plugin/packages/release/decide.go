package release

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Decision says whether a release needs an upgrade, and why.
type Decision struct {
	Upgrade bool
	// Why is a sentence.
	Why string
	// Look means that only the record was checked so far. An upgrade is necessary if
	// objects are missing in the cluster.
	Look bool
}

// Decide decides whether a release needs an upgrade. It does on the first installation, if
// the last revision isn't deployed, or if the rendered objects have changed. Otherwise it
// does only if objects are missing. In maintenance, nothing is applied after the apply that
// starts it. last is nil if there is no revision.
func Decide(last *Revision, isUnchanged, maintenance bool) Decision {
	switch {
	case last == nil:
		return Decision{Upgrade: true, Why: "first installation"}
	case maintenance && last.Deployed() && last.Maintenance:
		return Decision{Why: "the application is in maintenance"}
	case !last.Deployed():
		return Decision{Upgrade: true, Why: fmt.Sprintf("the last revision, %d, is %s", last.Number, last.Status)}
	case !isUnchanged:
		return Decision{Upgrade: true, Why: "the rendered objects have changed"}
	default:
		return Decision{Look: true, Why: "the release is up to date"}
	}
}

// Looked completes the decision with the objects that are missing in the cluster.
func (d Decision) Looked(missing []object.Ref) Decision {
	if !d.Look || len(missing) == 0 {
		return d
	}
	return Decision{Upgrade: true, Why: "missing in the cluster: " + joinRefs(missing, 5)}
}

// joinRefs joins the first few objects and counts the rest.
func joinRefs(refs []object.Ref, maxNames int) string {
	return strings.Join(wording.Shorten(refs, maxNames), ", ")
}
