package saved

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxNamedFields limits the number of fields in a message.
const maxNamedFields = 3

// differences returns the masked differences of each object, as the report shows them.
func (f *File) differences() map[object.Ref][]plan.Difference {
	out := map[object.Ref][]plan.Difference{}
	if f.Report == nil || len(f.Report.Objects) != len(f.Objects) {
		return out
	}
	for i, o := range f.Objects {
		out[o.ref()] = f.Report.Objects[i].Differences
	}
	return out
}

// describeFields names the fields whose difference is new or has other values, with the other
// managers that wrote them. The text is in parentheses, or empty. It has no values.
func describeFields(was, now []plan.Difference) string {
	var fields []string
	byPath := map[string][]plan.Difference{}
	for _, d := range was {
		byPath[d.Path] = append(byPath[d.Path], d)
	}
	for _, d := range now {
		if !slices.ContainsFunc(byPath[d.Path], func(old plan.Difference) bool { return sameDifference(old, d) }) {
			fields = append(fields, strings.TrimPrefix(d.Path, ".")+describeAuthor(d))
		}
	}
	if len(fields) == 0 {
		return ""
	}
	more := len(fields) - maxNamedFields
	if more > 1 {
		fields = append(fields[:maxNamedFields], fmt.Sprintf("and %d more", more))
	}
	return " (" + strings.Join(fields, "; ") + ")"
}

func sameDifference(a, b plan.Difference) bool {
	return a.Verdict == b.Verdict && object.Equal(a.Live, b.Live) && object.Equal(a.Desired, b.Desired)
}

func describeAuthor(d plan.Difference) string {
	if len(d.Authors) == 0 || (d.Verdict != plan.VerdictDrift && d.Verdict != plan.VerdictConflict) {
		return ""
	}
	return fmt.Sprintf(", written by %q", d.Authors[0].Manager)
}
