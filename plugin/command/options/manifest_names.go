package options

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// ParseManifestNames reads a list such as api,web. A repeated name counts once. An empty text has no names.
func ParseManifestNames(list string) (names []string, err error) {
	if list == "" {
		return nil, nil
	}
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if name == "" {
			return nil, errors.New("the name of a manifest is empty, which may be an unset variable")
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names, nil
}

// ManifestNames is the value of a --manifest that takes several names. It implements pflag.SliceValue.
type ManifestNames []string

// Type implements pflag.Value.
func (*ManifestNames) Type() string { return "stringSlice" }

func (m *ManifestNames) String() string { return "[" + strings.Join(*m, ",") + "]" }

// GetSlice implements pflag.SliceValue.
func (m *ManifestNames) GetSlice() []string { return *m }

// Set implements pflag.Value.
func (m *ManifestNames) Set(list string) error { return m.Append(list) }

// Append implements pflag.SliceValue.
func (m *ManifestNames) Append(list string) error {
	if list == "" {
		return nil
	}
	return m.Replace(append(slices.Clone(*m), list))
}

// Replace implements pflag.SliceValue.
func (m *ManifestNames) Replace(lists []string) (err error) {
	*m, err = ParseManifestNames(strings.Join(lists, ","))
	return err
}

// isManifestList reports whether a word names manifests, each perhaps with its environment.
func isManifestList(cmd *cobra.Command, word string) bool {
	names, err := ParseManifestNames(word)
	return err == nil && !slices.ContainsFunc(names, func(address string) bool {
		name, _, _ := strings.Cut(address, "/")
		return !isManifestName(cmd, name)
	})
}
