package input

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// SplitNames removes the qualifier from manifests that are named as NAME/QUALIFIER. An environment that the
// tazuna.yaml declares acts like -e. Any other qualifier is looked up among the records.
func (s Source) SplitNames() (Source, error) {
	names := make([]string, len(s.Manifests))
	qualifiers := sets.New[string]()
	for i, word := range s.Manifests {
		names[i], _, _ = strings.Cut(word, "/")
		qualifiers.Insert(word[len(names[i]):])
	}
	if qualifiers.Len() > 1 {
		return s, fmt.Errorf("%s name different environments: use one command for each",
			strings.Join(s.Manifests, " and "))
	}
	ending, _ := qualifiers.PopAny()
	qualifier, hasQualifier := strings.CutPrefix(ending, "/")
	switch {
	case !hasQualifier:
		return s, nil
	case s.Environment != "" && s.Environment != qualifier:
		return s, fmt.Errorf("%s and -e %s name different environments: omit one of them",
			s.Manifests[0], s.Environment)
	case s.Environment != "" || s.Declares(qualifier):
		s.Environment = qualifier
	default:
		s.Qualifier = &qualifier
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
	return slices.ContainsFunc(s.Manifests, func(word string) bool {
		return word == manifest || strings.HasPrefix(word, manifest+"/")
	})
}
