package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Narrow returns the selected part of the report. A kind, name or label that matches no
// object is an error, because it is probably misspelt. An operation without objects is
// valid.
func (r *Report) Narrow(s Selection) (*Report, error) {
	s.Kinds = singular(r, s.Kinds)
	if err := checkSelection(r, s); err != nil {
		return nil, err
	}
	return r.Select(s), nil
}

// checkSelection checks that each criterion matches an object, and then that all
// together do.
func checkSelection(r *Report, s Selection) error {
	type part struct {
		what string
		Selection
	}
	var parts []part
	for _, k := range s.Kinds {
		parts = append(parts, part{fmt.Sprintf("the kind %q", k), Selection{Kinds: []string{k}}})
	}
	for _, n := range s.Names {
		parts = append(parts, part{fmt.Sprintf("the name %q", n), Selection{Names: []string{n}}})
	}
	if s.Labels != nil {
		parts = append(parts, part{fmt.Sprintf("the labels %q", s.Labels), Selection{Labels: s.Labels}})
	}
	if len(parts) == 0 {
		return nil
	}
	parts = append(parts, part{"the selected kind, name and labels together", Selection{Kinds: s.Kinds, Names: s.Names, Labels: s.Labels}})
	for _, p := range parts {
		if len(r.Select(p.Selection).Objects) == 0 {
			return errors.New("no object in the plan has " + p.what + "; " + kindsOf(r))
		}
	}
	return nil
}

// kindsOf lists the kinds in a plan, for a message.
func kindsOf(r *Report) string {
	var kinds []string
	for _, o := range r.Objects {
		kinds = append(kinds, o.Kind)
	}
	if len(kinds) == 0 {
		return "the plan is empty"
	}
	slices.Sort(kinds)
	return "kinds in the plan: " + strings.Join(slices.Compact(kinds), ", ")
}

// singular replaces plurals with the kinds in the plan, as kubectl does: "deployments",
// "networkpolicies.networking.k8s.io".
func singular(r *Report, kinds []string) []string {
	plurals := map[string]string{}
	for _, o := range r.Objects {
		resource, _ := meta.UnsafeGuessKindToResource(schema.FromAPIVersionAndKind(o.APIVersion, o.Kind))
		plurals[resource.Resource] = o.Kind
	}
	out := make([]string, 0, len(kinds))
	for _, k := range kinds {
		word, group, grouped := strings.Cut(k, ".")
		if kind, ok := plurals[strings.ToLower(word)]; ok {
			word = kind
		}
		if grouped {
			word += "." + group
		}
		out = append(out, word)
	}
	return out
}
