package flags

import (
	"strings"

	"github.com/spf13/pflag"
)

// ListGiven returns the flags that the user or a saved plan has set.
func ListGiven(set *pflag.FlagSet) (given []*pflag.Flag) {
	set.VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			given = append(given, f)
		}
	})
	return given
}

// FindGiven returns the first given flag with a trait, or nil.
func FindGiven(set *pflag.FlagSet, trait Trait) *pflag.Flag {
	for _, f := range ListGiven(set) {
		if Has(f, trait) {
			return f
		}
	}
	return nil
}

// ReadValue returns the items of a list, or else the only value.
func ReadValue(f *pflag.Flag) []string {
	if list, isList := f.Value.(pflag.SliceValue); isList {
		return list.GetSlice()
	}
	return []string{f.Value.String()}
}

// WriteValue gives a flag a result of ReadValue, as if the user had set it.
func WriteValue(f *pflag.Flag, value []string) error {
	f.Changed = true
	if list, isList := f.Value.(pflag.SliceValue); isList {
		return list.Replace(value)
	}
	return f.Value.Set(strings.Join(value, ","))
}
