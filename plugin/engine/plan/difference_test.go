package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

func TestOwnersToAdopt(t *testing.T) {
	conflict := func(manager, operation, subresource string) Difference {
		return Difference{Verdict: VerdictConflict, Authors: []compare.Author{{Manager: manager, Operation: operation, Subresource: subresource}}}
	}
	released := conflict("helm", "Apply", "")
	released.Verdict = VerdictRelease
	for name, c := range map[string]struct {
		differences []Difference
		want        []string
	}{
		"kubectl apply --server-side":    {[]Difference{conflict("kubectl", "Apply", "")}, []string{"kubectl"}},
		"Helm 4, in two fields":          {[]Difference{conflict("helm", "Apply", ""), conflict("helm", "Apply", "")}, []string{"helm"}},
		"a person":                       {[]Difference{conflict("kubectl-edit", "Update", "")}, nil},
		"another tool":                   {[]Difference{conflict("operator", "Apply", "")}, nil},
		"a subresource":                  {[]Difference{conflict("kubectl", "Apply", "scale")}, nil},
		"a field removed from the files": {[]Difference{released}, nil},
	} {
		assert.Equal(t, c.want, OwnersToAdopt(c.differences), name)
	}
}
