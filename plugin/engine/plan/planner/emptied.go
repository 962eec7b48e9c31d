package planner

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
)

// losesEmptyValue reports whether the dry run of an apply lacks an emptied map or list, so that only a patch can write it.
// The server prunes such a value when it removes its last item. A custom resource then has null, or is refused for it.
func losesEmptyValue(s *subject, result map[string]any, err error) bool {
	c := s.comparison
	switch {
	case !c.custom:
		return err == nil && lacksEmptiedStruct(c, result)
	case err == nil:
		return hasNullForEmpty(s.Request.Send, result)
	}
	return slices.ContainsFunc(apierror.Causes(err), func(c metav1.StatusCause) bool {
		return c.Type == metav1.CauseTypeTypeInvalid && strings.HasSuffix(c.Message, `"null"`)
	})
}

// lacksEmptiedStruct finds a value such as securityContext: {}. Without it, a Pod template isn't that of the files.
func lacksEmptiedStruct(c *comparison, result map[string]any) bool {
	if !slices.ContainsFunc(c.local.Findings, func(f compare.Finding) bool { return !f.Desired.OK }) {
		return false
	}
	return slices.ContainsFunc(compare.Bodies(c.desired, c.desired, result, c.schema, false, nil).Findings, func(f compare.Finding) bool {
		_, isMap := f.Desired.V.(map[string]any)
		return f.Guessed && isMap && c.finder.Lookup(c.live, f.Path).OK
	})
}

// hasNullForEmpty compares list items by their position. A mistake only costs a patch instead of an apply.
func hasNullForEmpty(sent, stored any) bool {
	switch sent := sent.(type) {
	case map[string]any:
		inner, _ := stored.(map[string]any)
		for key, value := range inner {
			if hasNullForEmpty(sent[key], value) {
				return true
			}
		}
		return stored == nil
	case []any:
		items, _ := stored.([]any)
		for i := range min(len(sent), len(items)) {
			if hasNullForEmpty(sent[i], items[i]) {
				return true
			}
		}
		return stored == nil
	}
	return false
}
