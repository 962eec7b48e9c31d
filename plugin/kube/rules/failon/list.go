package failon

import (
	"fmt"
	"slices"
	"strings"
)

// exceptionPrefix begins a word that accepts the findings of one check.
const exceptionPrefix = "-"

// word is one value of the list.
type word struct {
	name        string
	isException bool
}

func (w word) String() string {
	if w.isException {
		return exceptionPrefix + w.name
	}
	return w.name
}

// List is a value of --fail-on or spec.failOn. An empty list stops no run.
type List []word

// Parse reads words that commas separate. allowed is ListWords, or a part of it. The error lists the allowed words.
func Parse(text string, allowed []string) (List, error) {
	var list List
	for value := range strings.SplitSeq(text, ",") {
		if !slices.Contains(allowed, value) {
			return nil, fmt.Errorf("wanted one of %s, found %q", strings.Join(allowed, ", "), value)
		}
		name, isException := strings.CutPrefix(value, exceptionPrefix)
		list = append(list, word{name: name, isException: isException})
	}
	return list, nil
}

// Except returns the list that only accepts some checks.
func Except(names ...string) (list List) {
	for _, name := range names {
		list = append(list, word{name: name, isException: true})
	}
	return list
}

// String returns the text that Parse reads.
func (l List) String() string {
	var values []string
	for _, w := range l {
		values = append(values, w.String())
	}
	return strings.Join(values, ",")
}

// Has reports whether the list turns one of the checks on. It ignores exceptions.
func (l List) Has(names ...string) bool {
	return slices.ContainsFunc(l, func(w word) bool { return !w.isException && slices.Contains(names, w.name) })
}

// HasException reports whether the list accepts the findings of a check.
func (l List) HasException(name string) bool {
	return slices.Contains(l, word{name: name, isException: true})
}

// IsEnforced reports whether the list has a check, and no exception for it.
func (l List) IsEnforced(name string) bool {
	return l.Has(name) && !l.HasException(name)
}

// IsOff reports whether the list has no other word than "none".
func (l List) IsOff() bool {
	return !slices.ContainsFunc(l, func(w word) bool { return w.name != None })
}

// HasFileWord reports whether the list has a word that spec.failOn takes too.
func (l List) HasFileWord() bool {
	fileWords := ListFileWords()
	return slices.ContainsFunc(l, func(w word) bool { return slices.Contains(fileWords, w.String()) })
}

// HasOnlyExceptions reports whether the list adds to an earlier one, instead of replacing it. An empty list does.
func (l List) HasOnlyExceptions() bool {
	return !slices.ContainsFunc(l, func(w word) bool { return !w.isException })
}

// WithDefault returns the list that applies if l is the flag, and fromFile is spec.failOn.
func (l List) WithDefault(fromFile List) List {
	if l.HasOnlyExceptions() {
		return slices.Concat(fromFile, l)
	}
	return l
}
