package report

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Selection narrows a report to some of its objects. The zero value selects all. The summary and
// Differs only cover the selected objects, so the output and the exit code agree.
type Selection struct {
	Ops   []plan.Op
	Kinds []string // case-insensitive: "deployment" or "deployment.apps"
	Names []string // * matches any text
	// Labels matches the labels of the desired object, or of the live object for deletions.
	Labels labels.Selector
	// Filter is kapp's --diff-filter; nil selects all.
	Filter *DiffFilter
}

// Empty reports whether everything is selected.
func (s Selection) Empty() bool {
	return len(s.Ops) == 0 && len(s.Kinds) == 0 && len(s.Names) == 0 && s.Filter == nil &&
		(s.Labels == nil || s.Labels.Empty())
}

// Select returns the report of the selected objects. A narrowed report omits leftovers and
// record-only changes.
func (r *Plan) Select(s Selection) *Plan {
	if s.Empty() {
		return r
	}
	out := *r
	out.Objects = slice.Filter(r.Objects, func(o Object) bool { return s.selects(o) })
	out.Hooks = nil
	out.Leftover = nil
	out.RecordOnly = nil
	out.hasOtherDifference = false
	out.Added = selectAdded(r.Added, out.Objects)
	out.Summary = summarise(&out)
	return &out
}

// Narrow returns the selected part of the report. A kind, name or label that matches no
// object is an error, because it is probably misspelt. An operation without objects is
// valid.
func (r *Plan) Narrow(s Selection) (*Plan, error) {
	s.Kinds = singularKinds(r, s.Kinds)
	if err := checkSelection(r, s); err != nil {
		return nil, err
	}
	return r.Select(s), nil
}

// Matches reports for each object whether it is selected. It fails like Narrow.
func (r *Plan) Matches(s Selection) ([]bool, error) {
	s.Kinds = singularKinds(r, s.Kinds)
	out := make([]bool, len(r.Objects))
	for i, o := range r.Objects {
		out[i] = s.selects(o)
	}
	return out, checkSelection(r, s)
}

// HasMatch reports whether any object is selected. It is for a part of a plan, so it doesn't check the selection.
func (r *Plan) HasMatch(s Selection) bool {
	s.Kinds = singularKinds(r, s.Kinds)
	return slices.ContainsFunc(r.Objects, s.selects)
}

func (s Selection) selects(o Object) bool {
	return (len(s.Ops) == 0 || slices.Contains(s.Ops, o.Op)) &&
		(len(s.Kinds) == 0 || slices.ContainsFunc(s.Kinds, o.isKind)) &&
		s.HasName(o.Name) &&
		(s.Labels == nil || s.Labels.Matches(o.labelSet())) &&
		(s.Filter == nil || s.Filter.matches(o))
}

// HasName reports whether the names of the selection let an object pass.
func (s Selection) HasName(name string) bool {
	return len(s.Names) == 0 || slices.ContainsFunc(s.Names, func(pattern string) bool { return matchesGlob(pattern, name) })
}

func (o Object) labelSet() labels.Set {
	if o.allLabels != nil {
		return o.allLabels
	}
	return o.Labels
}

// isKind matches kubectl's forms Kind and kind.group, and resource names such as deployments or
// deploy.
func (o Object) isKind(want string) bool {
	kind, group, qualified := strings.Cut(want, ".")
	have, _, grouped := strings.Cut(o.APIVersion, "/")
	if !grouped {
		have = ""
	}
	called := strings.EqualFold(kind, o.Kind) ||
		(kind != "" && slices.ContainsFunc(o.names, func(n string) bool { return strings.EqualFold(kind, n) }))
	return called && (!qualified || strings.EqualFold(group, have))
}

// matchesGlob matches a text against a pattern in which * and % stand for any text.
func matchesGlob(pattern, text string) bool {
	parts := strings.FieldsFunc(pattern, func(r rune) bool { return r == '*' || r == '%' })
	if len(parts) == 0 {
		return pattern != "" || text == ""
	}
	anchored := func(i int) bool { return strings.ContainsRune("*%", rune(pattern[i])) }
	if !anchored(0) {
		if !strings.HasPrefix(text, parts[0]) {
			return false
		}
		text = text[len(parts[0]):]
		parts = parts[1:]
	}
	for i, part := range parts {
		if i == len(parts)-1 && !anchored(len(pattern)-1) {
			return strings.HasSuffix(text, part)
		}
		at := strings.Index(text, part)
		if at < 0 {
			return false
		}
		text = text[at+len(part):]
	}
	return anchored(len(pattern)-1) || text == ""
}

// checkSelection checks that each criterion matches an object, and then that all
// together do.
func checkSelection(r *Plan, s Selection) error {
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
	parts = append(parts, part{"the selected kind, name and labels together", Selection{
		Kinds:  s.Kinds,
		Names:  s.Names,
		Labels: s.Labels,
	}})
	for _, p := range parts {
		if len(r.Select(p.Selection).Objects) == 0 {
			return errors.New("no object in the plan has " + p.what + "; " + describeKinds(r))
		}
	}
	return nil
}

// describeKinds lists the kinds in a plan, for a message.
func describeKinds(r *Plan) string {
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

// singularKinds replaces plurals with the kinds in the plan, as kubectl does: "deployments",
// "networkpolicies.networking.k8s.io".
func singularKinds(r *Plan, kinds []string) []string {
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

// SelectObjects returns a plan that omits the objects outside a selection. If a part of the selection
// matches nothing, it returns the whole plan: the command refuses that part, or reads it as a log level.
func SelectObjects(whole *plan.Plan, only Selection) *plan.Plan {
	if only.Empty() {
		return whole
	}
	isSelected, err := New(plan.NewReview(whole), whole.Masker).Matches(only)
	if err != nil {
		return whole
	}
	part := *whole
	part.Objects = nil
	part.Omitted = slices.Clone(whole.Omitted)
	for i, o := range whole.Objects {
		if isSelected[i] {
			part.Objects = append(part.Objects, o)
		} else {
			part.Omitted = append(part.Omitted, o)
		}
	}
	return &part
}
