package prune

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Limit is the maximum number of objects that one run may delete. The zero value is unlimited.
type Limit struct {
	set     bool
	max     int
	percent bool
}

// ParseLimit parses "10" or "5%". An empty string means no limit. A percentage refers to the
// recorded objects and is rounded down.
func ParseLimit(text string) (Limit, error) {
	if text == "" {
		return Limit{}, nil
	}
	number, percent := strings.CutSuffix(text, "%")
	n, err := strconv.Atoi(number)
	if err != nil || n < 0 || (percent && n > 100) {
		return Limit{}, fmt.Errorf("deletion limit %q: wanted a number such as 10 or a percentage such as 5%%", text)
	}
	return Limit{set: true, max: n, percent: percent}, nil
}

// String returns the limit in the format of ParseLimit.
func (l Limit) String() string {
	switch {
	case !l.set:
		return ""
	case l.percent:
		return strconv.Itoa(l.max) + "%"
	default:
		return strconv.Itoa(l.max)
	}
}

// DescribeExcess returns why a run must not delete n of total recorded objects, or "".
func (l Limit) DescribeExcess(n, total int) string {
	allowed := l.max
	if l.percent {
		allowed = total * l.max / 100
	}
	if !l.set || n <= allowed {
		return ""
	}
	return fmt.Sprintf("%s would be deleted and --max-prune %s allows %d", wording.Count(n, "object"), l, allowed)
}
