package override

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindMissing returns the names in last that aren't given.
func FindMissing(last, given []string) []string { return Matcher{}.FindMissing(last, given) }

// Matcher finds the overrides of an earlier run among the given ones. Its fields have the keys of values files by the
// name of the override. They may be nil.
type Matcher struct {
	LastKeys, GivenKeys map[string][]string
}

// FindMissing returns the names in last that aren't given. The path of a temporary file or a checkout may change
// between two runs, so such a file stands for the most similar one in last, but only for one.
func (m Matcher) FindMissing(last, given []string) []string {
	found := m.matchFiles(slice.Filter(last, hasUnstablePath), slice.Filter(given, hasUnstablePath))
	return slice.Reject(last, func(name string) bool {
		if hasUnstablePath(name) {
			return found.Has(name)
		}
		return slices.ContainsFunc(given, func(other string) bool { return NormalizeName(other) == NormalizeName(name) })
	})
}

// filePair is a possible match.
type filePair struct {
	last, given string
	// commonSegments counts the equal segments at the end of both paths. keyShare is between 0 and 1.
	commonSegments int
	keyShare       float64
}

// matchFiles returns the files in last that have a match.
func (m Matcher) matchFiles(last, given []string) sets.Set[string] {
	var pairs []filePair
	for _, a := range last {
		for _, b := range given {
			pairs = append(pairs, filePair{
				last:           a,
				given:          b,
				commonSegments: countCommonSegments(ParseName(a).Key, ParseName(b).Key),
				keyShare:       measureKeyShare(m.LastKeys[a], m.GivenKeys[b]),
			})
		}
	}
	slices.SortStableFunc(pairs, func(a, b filePair) int {
		return cmp.Or(cmp.Compare(b.commonSegments, a.commonSegments), cmp.Compare(b.keyShare, a.keyShare))
	})
	matched := sets.New[string]()
	used := sets.New[string]()
	for _, pair := range pairs {
		if !matched.Has(pair.last) && !used.Has(pair.given) {
			matched.Insert(pair.last)
			used.Insert(pair.given)
		}
	}
	return matched
}

// countCommonSegments returns 0 for a pipe, since the shell numbers its pipes by their position.
func countCommonSegments(a, b string) (count int) {
	isPipe := a == "-" || filepath.Base(filepath.Dir(a)) == "fd"
	for !isPipe && a != filepath.Dir(a) && filepath.Base(a) == filepath.Base(b) {
		count++
		a = filepath.Dir(a)
		b = filepath.Dir(b)
	}
	return count
}

// measureKeyShare returns the share of all keys that both files have.
func measureKeyShare(a, b []string) float64 {
	common := sets.New(a...).Intersection(sets.New(b...))
	all := sets.New(a...).Insert(b...)
	return float64(len(common)) / float64(max(len(all), 1))
}

// hasUnstablePath reports whether an override is a values file that may be a pipe or a temporary file.
func hasUnstablePath(name string) bool {
	item := ParseName(name)
	return item.Flag == FlagValues && (item.Key == "-" || filepath.IsAbs(item.Key))
}

// NormalizeName removes the parts of a name that may change between two runs with the same intent.
func NormalizeName(name string) string {
	item := ParseName(name)
	flag := item.Flag
	key := item.Key
	switch {
	case strings.HasPrefix(flag, FlagSet):
		flag = FlagSet
	case hasUnstablePath(name):
		key = ""
	case flag == FlagValues:
		key = filepath.Clean(key)
	}
	return flag + " " + key
}
