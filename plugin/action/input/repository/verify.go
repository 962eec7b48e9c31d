package repository

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Checker builds a layout for one environment.
type Checker func(l Layout, environment string) error

// Verify returns a layout whose environments all pass the check. It omits the entries that don't build, or that
// conflict with others. An entry with its own files for an environment wins over one without.
func (l Layout) Verify(check Checker) Layout {
	l.Entries = slices.Clone(l.Entries)
	isCommon := func(e Entry) bool { return len(e.Environments) == 0 }
	for _, environment := range l.Environments {
		candidates := slice.Filter(l.Entries, func(e Entry) bool { return e.isIn(environment) })
		s := search{check: func(entries []Entry) error {
			return check(Layout{Environments: l.Environments, Entries: entries}, environment)
		}}
		s.add(slices.Concat(slice.Reject(candidates, isCommon), slice.Filter(candidates, isCommon)))
		for _, o := range s.failed {
			l.omit(o, environment)
		}
	}
	l.Environments = slice.Filter(l.Environments, func(name string) bool {
		return slices.ContainsFunc(l.Entries, func(e Entry) bool { return slices.Contains(e.Environments, name) })
	})
	return l
}

// omit takes an entry out of one environment. An entry without files of its own leaves all environments.
func (l *Layout) omit(o Omission, environment string) {
	l.Omitted = append(l.Omitted, Omission{o.expand(environment), o.Reason})
	i := slices.IndexFunc(l.Entries, func(e Entry) bool { return e.Name == o.Name })
	l.Entries[i].Environments = slice.Reject(o.Environments, func(name string) bool { return name == environment })
	if len(l.Entries[i].Environments) == 0 {
		l.Entries = slices.Delete(l.Entries, i, i+1)
	}
}

// search finds the entries that pass a check together.
type search struct {
	check  func([]Entry) error
	passed []Entry
	failed []Omission
}

// add halves a list that fails, so that few broken entries cost few builds.
func (s *search) add(entries []Entry) {
	together := slices.Concat(s.passed, entries)
	err := s.check(together)
	switch {
	case err == nil:
		s.passed = together
	case len(entries) == 1:
		reason, _, _ := strings.Cut(err.Error(), "\n")
		s.failed = append(s.failed, Omission{entries[0], reason})
	case len(entries) > 1:
		s.add(entries[:len(entries)/2])
		s.add(entries[len(entries)/2:])
	}
}
