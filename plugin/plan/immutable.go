package plan

import (
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// markImmutable marks the refused differences as immutable and reports whether there are any.
// Unless the error mentions immutability (said), a cause must point at the difference itself. A
// refusal of the whole spec may have any reason.
func (o *Object) markImmutable(causes []metav1.StatusCause, said bool) bool {
	var refused, exempt []int
	for i, d := range o.Differences {
		path := strings.TrimPrefix(d.Path, ".")
		switch {
		case d.Verdict == VerdictIneffective || d.Verdict == VerdictRelease:
		case isPointedAt(path, causes):
			refused = append(refused, i)
		case !said || !overlapsCause(path, causes):
		case isExempt(path, causes):
			exempt = append(exempt, i)
		default:
			refused = append(refused, i)
		}
	}
	if len(refused) == 0 {
		refused = exempt // an exception can have conditions, such as a bound claim
	}
	for _, i := range refused {
		o.Differences[i].Verdict = VerdictImmutable
	}
	return len(refused) > 0
}

// mentionsImmutable recognises the server's usual messages about immutable fields.
func mentionsImmutable(err error) bool {
	for _, words := range []string{"immutable", "updates to ", "may not be changed", "may not change", "cannot be changed", "cannot change"} {
		if strings.Contains(err.Error(), words) {
			return true
		}
	}
	return false
}

// overlapsCause reports whether a cause overlaps the path. A refusal without causes matches every
// path.
func overlapsCause(path string, causes []metav1.StatusCause) bool {
	return len(causes) == 0 || slices.ContainsFunc(causes, func(c metav1.StatusCause) bool {
		return c.Field != "" && (strings.HasPrefix(path, c.Field) || strings.HasPrefix(c.Field, path))
	})
}

// isPointedAt reports whether a cause names the path or a field below it.
func isPointedAt(path string, causes []metav1.StatusCause) bool {
	return slices.ContainsFunc(causes, func(c metav1.StatusCause) bool { return isAtOrBelow(c.Field, path) })
}

func isAtOrBelow(path, parent string) bool {
	rest, ok := strings.CutPrefix(path, parent)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

var (
	// exceptions finds the mutable fields in a refusal of a whole spec. The server words it this way
	// for Pods and claims, and older servers also for StatefulSets.
	exceptions = regexp.MustCompile(`(?:fields other than|after creation except) (.*)`)
	fieldName  = regexp.MustCompile(`[\w.\[\]*]+`)
	listItem   = regexp.MustCompile(`\[[^]]*\]`)
)

// isExempt reports whether a cause lists the path among the fields that may change.
func isExempt(path string, causes []metav1.StatusCause) bool {
	path = listItem.ReplaceAllString(path, "[*]")
	for _, c := range causes {
		list := exceptions.FindStringSubmatch(c.Message)
		if list == nil {
			continue
		}
		for _, name := range fieldName.FindAllString(list[1], -1) {
			if isAtOrBelow(path, name) || isAtOrBelow(path, c.Field+"."+name) {
				return true
			}
		}
	}
	return false
}
