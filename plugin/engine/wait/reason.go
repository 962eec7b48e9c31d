package wait

import (
	"cmp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// reasonText says why a subject waits or has failed.
type reasonText struct {
	// whole may end with the trouble of a Pod. own lacks that end, so that a better cause can take its place.
	whole, own string
}

// plainReason returns a reason that doesn't end with the trouble of a Pod.
func plainReason(text string) reasonText { return reasonText{whole: text, own: text} }

func readReason(verdict readiness.Verdict) reasonText {
	return reasonText{whole: verdict.Reason, own: cmp.Or(verdict.OwnReason, verdict.Reason)}
}

func (r reasonText) withPrefix(prefix string) reasonText {
	return reasonText{whole: prefix + r.whole, own: prefix + r.own}
}

// withTrouble replaces the trouble of a Pod, unless the new one is empty.
func (r reasonText) withTrouble(trouble string) reasonText {
	if trouble != "" {
		r.whole = r.own + "; " + trouble
	}
	return r
}

func (s *subject) scrubReason(r reasonText) reasonText {
	if r.own == r.whole {
		return plainReason(s.scrub(r.whole))
	}
	return reasonText{whole: s.scrub(r.whole), own: s.scrub(r.own)}
}
