package mask

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Masker hides secret values before an object is printed, logged or added to an error.
// Values that can't be parsed are hidden completely. The built-in rules apply
// to the zero value too, so a caller that forgets to pass its masker reveals no Secret.
//
// A run gets its Masker from [New]. Other packages can only add to it, so none can lose what the run knows.
type Masker struct {
	// Show disables masking. It must only be set if the user requests it.
	Show bool
	// rules select values to hide, in addition to the built-in rules.
	rules []Rule
	// secrets are values that are hidden wherever they occur.
	secrets *Secrets
	// commands are those that the run has spelled. Scrub hides no guess in them. It may be nil.
	commands *shell.Commands
	// skipsPasswords turns the password rule off. Like skipsRandomTexts, it also hides nothing by its look.
	skipsPasswords   bool
	skipsRandomTexts bool
}

// New returns the masker of a run. commands are those that the run spells.
func New(commands *shell.Commands) Masker { return Masker{commands: commands} }

// WithSecrets returns a Masker that also hides these values wherever they occur.
func (m Masker) WithSecrets(more *Secrets) Masker {
	m.secrets = m.secrets.With(more)
	return m
}

// Secrets returns the values that the Masker hides wherever they occur.
func (m Masker) Secrets() *Secrets { return m.secrets }

// OneByPlace is One without these values. The caller must scrub each text that it takes from the result.
func (m Masker) OneByPlace(body map[string]any) map[string]any {
	m.secrets = nil
	return m.One(body)
}

// HideDeclared returns a copy of a body with marks in the places of the built-in rules and of these rules. It doesn't
// depend on a run, so it can check what a record may store.
func HideDeclared(body map[string]any, rules []Rule) map[string]any {
	return Masker{rules: rules}.WithoutPasswords().One(body)
}

func (m Masker) listRules() []Rule { return append(slices.Clip(builtInRules), m.rules...) }

// Pair returns masked copies of two versions of an object. Either may be nil. Keys stay
// visible.
//
// Each hidden value is replaced by a numbered mark, such as "<-- value not shown (#1)".
// A password inside a text is replaced by "<value not shown (#1)>".
// If both versions have the same value in a place, the marks have the same number.
// Numbers are assigned in each call, in the order of the places. They reveal neither
// the content nor the length of a value, nor whether values in different places are
// equal.
//
// If one version has no kind, Pair uses the kind of the other. If neither has one, both
// are masked as a Secret.
func (m Masker) Pair(before, after map[string]any) (b, a map[string]any) {
	both := m.All(before, after)
	return both[0], both[1]
}

// All does the same as Pair for any number of versions. A nil version stays nil.
func (m Masker) All(sides ...map[string]any) []map[string]any {
	if m.Show {
		out := make([]map[string]any, len(sides))
		for i, side := range sides {
			out[i] = object.Copy(side)
		}
		return out
	}
	var rules []Rule
	for _, side := range sides {
		rules = append(rules, findOwnRules(side)...)
	}
	numbers := marks{}
	masked := m.replace(rules, numbers.markFor, sides...)
	for _, side := range masked {
		m.replaceRandomTexts(side, numbers.markFor)
	}
	return masked
}

// One returns a masked copy of one object.
func (m Masker) One(body map[string]any) map[string]any {
	masked, _ := m.Pair(body, nil)
	return masked
}

// HasRuleFor reports whether a rule names the object's kind, or the object has credentials or marks
// itself as sensitive. The result doesn't depend on Show.
func (m Masker) HasRuleFor(body map[string]any) bool {
	gvk := object.GVKOf(body)
	for _, rule := range m.listRules() {
		if rule.Kind != "" && rule.selects(gvk.Group, gvk.Kind) {
			return true
		}
	}
	return len(findOwnRules(body)) > 0
}

// replace returns masked copies of versions of one object. If a value is hidden in one
// version because it contains a secret, it is hidden in all versions.
func (m Masker) replace(extra []Rule, replace func(maskedValue) any, sides ...map[string]any) []map[string]any {
	for _, side := range sides {
		paths := m.secrets.paths(side)
		if len(paths) > 0 {
			extra = append(extra, Rule{Paths: AnchorPaths(side, paths)})
		}
	}
	out := make([]map[string]any, len(sides))
	hint := kindHint(sides...)
	w := walk{rules: m.listRules(), replace: replace}
	seen := make([]map[string]bool, len(sides))
	for i, side := range sides {
		if side != nil {
			out[i] = object.Copy(side)
			seen[i] = map[string]bool{}
			w.seen = seen[i]
			w.replace = func(v maskedValue) any {
				v.body = side
				return replace(v)
			}
			w.object(out[i], kindOr(out[i], hint), nil, extra)
		}
	}
	if len(w.found) > 0 {
		known := w.known(sides...)
		w.replace = replace
		for i := range out {
			w.seen = seen[i]
			w.copies(out[i], nil, known)
		}
	}
	m.replacePasswords(sides, out, seen, replace)
	return out
}

// marks maps the hidden values of one call to their numbers.
type marks map[string]int

func (n marks) markFor(v maskedValue) any {
	key := v.slot()
	if data, ok := v.bytes(); ok {
		key += "\x00=" + string(data)
	} else {
		key += fmt.Sprintf("\x00?%d", len(n)) // equals no other value
	}
	number, ok := n[key]
	if !ok {
		number = len(n) + 1
		n[key] = number
	}
	return fmt.Sprintf("%s%s (#%d)", markArrow, notShown, number)
}

const (
	// notShown is the common part of all marks.
	notShown = "value not shown"
	// markArrow begins the mark of a whole value.
	markArrow = "<-- "
)

// IsMark reports whether a value is a mark, or a text with one. Equal marks from different calls of Pair
// may replace different values, because each call starts a new numbering.
func IsMark(value any) bool {
	text, ok := value.(string)
	return ok && strings.Contains(text, notShown)
}

// kindName is the group and kind that rules use to select objects.
type kindName struct{ group, kind string }

// kindHint returns the first kind that one of the versions has. If none has a kind, it
// returns Secret.
func kindHint(sides ...map[string]any) kindName {
	for _, side := range sides {
		gvk := object.GVKOf(side)
		if gvk.Kind != "" {
			return kindName{gvk.Group, gvk.Kind}
		}
	}
	return kindName{"", "Secret"}
}

func kindOr(body map[string]any, hint kindName) kindName {
	gvk := object.GVKOf(body)
	if gvk.Kind != "" {
		return kindName{gvk.Group, gvk.Kind}
	}
	return hint
}

// itemKind returns the kind for items of a list that have no kind themselves.
func (k kindName) itemKind() kindName {
	kind := strings.TrimSuffix(k.kind, "List")
	if kind == "" {
		return kindName{"", "Secret"}
	}
	return kindName{k.group, kind}
}

// WithRules returns a Masker that also has these rules.
func (m Masker) WithRules(more []Rule) Masker {
	m.rules = slices.Concat(m.rules, more)
	return m
}
