package input

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
)

// SplitNames removes the suffix from manifests that are named as NAME/SUFFIX. An environment that the
// tazuna.yaml declares acts like -e. Any other suffix is looked up among the records.
func (s Source) SplitNames() (Source, error) {
	names := make([]string, len(s.Manifests))
	suffixes := sets.New[string]()
	for i, word := range s.Manifests {
		names[i], _, _ = strings.Cut(word, "/")
		suffixes.Insert(word[len(names[i]):])
	}
	if suffixes.Len() > 1 {
		return s, fmt.Errorf("%s name different environments: use one command for each", strings.Join(s.Manifests, " and "))
	}
	ending, _ := suffixes.PopAny()
	suffix, hasSuffix := strings.CutPrefix(ending, "/")
	switch {
	case !hasSuffix:
		return s, nil
	case s.Environment != "" && s.Environment != suffix:
		return s, fmt.Errorf("%s and -e %s name different environments: omit one of them", s.Manifests[0], s.Environment)
	case s.Environment != "" || s.Declares(suffix):
		s.Environment = suffix
	default:
		s.Suffix = &suffix
	}
	s.Manifests = names
	return s, nil
}

// Declares reports whether the tazuna.yaml of the source has an environment, or a pattern for it.
func (s Source) Declares(environment string) bool {
	declared, _ := s.Environments() // Load reports the error
	_, found := config.FindEnvironment(declared, environment)
	return found
}

// Names reports whether the user has named a manifest.
func (s Source) Names(manifest string) bool {
	return slices.ContainsFunc(s.Manifests, func(word string) bool { return word == manifest || strings.HasPrefix(word, manifest+"/") })
}
