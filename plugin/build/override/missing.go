package override

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// FindMissing returns the names in last that aren't given.
func FindMissing(last, given []string) []string {
	return slice.Filter(last, func(name string) bool {
		return !slices.ContainsFunc(given, func(other string) bool {
			return NormalizeName(other) == NormalizeName(name)
		})
	})
}

// NormalizeName removes the parts of a name that may change between two runs with the same intent.
func NormalizeName(name string) string {
	item := ParseName(name)
	flag := item.Flag
	key := item.Key
	switch {
	case strings.HasPrefix(flag, FlagSet):
		flag = FlagSet
	case flag == FlagValues && (key == "-" || filepath.IsAbs(key)): // a pipe or a temporary file
		key = ""
	case flag == FlagValues:
		key = filepath.Clean(key)
	}
	return flag + " " + key
}
