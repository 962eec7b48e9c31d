package difference

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const (
	maxValueRunes = 60
	// contextRunes are shown before the first difference of two long values.
	contextRunes = 12
)

var (
	// plainFields hold names and amounts. People and webhooks may put unknown secrets anywhere else.
	plainFields = []string{
		"image", "imagePullPolicy", "resources", "securityContext", "nodeSelector", "tolerations", "port", "dnsPolicy",
		"priorityClassName", "runtimeClassName", "schedulerName", "serviceAccountName",
	}
	flagName = regexp.MustCompile(`^(--[\w.-]+|-[A-Za-z])`)
	plainKey = regexp.MustCompile(`^[A-Za-z_][\w-]*$`)
)

// sides are two masked versions of the template.
type sides struct{ before, after map[string]any }

// maskTemplate masks a template or a Pod as a part of the workload, since the rules have the workload's paths.
// describe hides the other secrets later. A Secret often has the name of a container, which a path needs.
func (s *search) maskTemplate(template map[string]any) map[string]any {
	body := template
	if path := kinds.TemplatePath(s.ref); len(path) > 0 {
		body = fields.Set(s.workload.Object, fields.Path(path), template)
	}
	return kinds.Template(s.ref, s.Masker.OneByPlace(body))
}

func (s *search) maskSides(before, after map[string]any) sides {
	return sides{s.maskTemplate(before), s.maskTemplate(after)}
}

// describe takes the path and the values of a change from the masked sides. isFromFiles allows free text.
func (s *search) describe(c change, masked sides, isFromFiles bool) item {
	it := item{Difference: facts.Difference{Type: facts.InTemplate, Action: nameAction(c.before, c.after)}, isMetadata: isMetadata(c.path)}
	visible := c.path[:max(len(s.finder.Locate(masked.before, c.path)), len(s.finder.Locate(masked.after, c.path)), 2)]
	it.Path = s.Masker.Scrub(formatPath(visible))
	name := nameField(visible)
	it.terms = []string{s.Masker.Scrub(name)}
	if c.isOfOrder {
		it.Action = facts.Reordered
		return it
	}
	before := s.finder.Lookup(masked.before, c.path).V
	after := s.finder.Lookup(masked.after, c.path).V
	if removed, added := subtract(before, after), subtract(after, before); removed != nil || added != nil {
		it.Action = nameAction(subtract(c.before, c.after), subtract(c.after, c.before))
		before = removed
		after = added
	}
	masker := s.Masker
	if hasField(c.path, "image") {
		masker = masker.WithoutGuesses()
	}
	before = mask.ScrubValue(masker, before)
	after = mask.ScrubValue(masker, after)
	isText := hasField(c.path, "env", "annotations", "httpHeaders")
	switch {
	case isText && mask.IsSecretName(name), hasField(c.path, "annotations") && !isFromFiles:
		return it
	case isFromFiles, hasField(c.path, plainFields...):
	case hasField(c.path, "args", "command"):
		before = listFlags(before)
		after = listFlags(after)
	case isText, !isNumberOrBool(before), !isNumberOrBool(after):
		return it
	}
	last := c.path[len(c.path)-1]
	it.Before = masker.Scrub(formatValue(withoutKey(before, last)))
	it.After = masker.Scrub(formatValue(withoutKey(after, last)))
	it.terms = append(it.terms, splitTerms(it.Before, it.After)...)
	shown := wording.ShortenHashes(it.Before, it.After)
	it.ShownBefore, it.ShownAfter = shorten(shown[0], shown[1])
	it.Before, it.After = shorten(it.Before, it.After)
	return it
}

// describeEdit withholds an added value like the other views of added fields, except for amounts and names of flags.
func (s *search) describeEdit(c change, masked sides, by author) item {
	it := s.describe(c, masked, false).withAuthor(by)
	if it.Action == facts.Added && !hasField(c.path, "resources", "args", "command") && mask.IsMark(s.Masker.ByHand(it.After)) {
		it.After = ""
		it.ShownAfter = ""
		it.terms = it.terms[:1]
	}
	return it
}

func nameAction(before, after any) string {
	switch {
	case before == nil && after != nil:
		return facts.Added
	case before != nil && after == nil:
		return facts.Removed
	}
	return facts.Changed
}

// nameField returns the last step of a path, or the name of its variable, volume or other item below a container.
func nameField(path fieldpath.Path) string {
	for i, step := range slices.Backward(path) {
		if step.Key != nil && !hasField(path[i-1:i], "containers", "initContainers") {
			return nameStep(step)
		}
	}
	return nameStep(path[len(path)-1])
}

// formatPath leaves out the first step, which is spec or metadata.
func formatPath(path fieldpath.Path) string {
	var text strings.Builder
	for _, step := range path[1:] {
		name := nameStep(step)
		switch {
		case step.Key != nil:
			text.WriteString("[" + formatValue(name) + "]")
		case plainKey.MatchString(name):
			text.WriteString("." + name)
		default:
			text.WriteString(`["` + name + `"]`)
		}
	}
	return strings.TrimPrefix(text.String(), ".")
}

func isNumberOrBool(value any) bool {
	switch value.(type) {
	case nil, bool, int64:
		return true
	}
	return false
}

// listFlags returns the names of the flags among arguments, or nil.
func listFlags(arguments any) any {
	list, _ := arguments.([]any)
	var names []any
	for _, argument := range list {
		if name := flagName.FindString(fmt.Sprint(argument)); name != "" {
			names = append(names, name)
		}
	}
	if names == nil {
		return nil
	}
	return names
}

// withoutKey drops the field of an item that its path already shows. A variable becomes its value, and a container its image.
func withoutKey(value any, step fieldpath.PathElement) any {
	m, isMap := value.(map[string]any)
	if !isMap || step.Key == nil {
		return value
	}
	for _, key := range []string{"value", "image"} {
		if m[key] != nil {
			return m[key]
		}
	}
	if len(m) == 1 {
		return nil
	}
	return fields.Remove(m, fields.Path([]string{(*step.Key)[0].Name}))
}

// formatValue returns "" for nil. It escapes nothing, so that the masker still recognises secrets.
func formatValue(value any) string {
	var parts []string
	switch v := value.(type) {
	case nil:
		return ""
	case []any:
		for _, element := range v {
			parts = append(parts, formatValue(element))
		}
		return strings.Join(parts, " ")
	case map[string]any:
		for _, key := range fields.SortedKeys(v) {
			parts = append(parts, key+": "+formatValue(v[key]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	if mask.IsMark(value) || mask.IsKeyed(value) {
		return mask.Hidden
	}
	return cmp.Or(fmt.Sprint(value), `""`)
}

// shorten puts two masked values on one line each, and cuts long ones around their first difference.
func shorten(before, after string) (shortBefore, shortAfter string) {
	if before == after {
		before = ""
	}
	a := []rune(strings.ReplaceAll(before, "\n", `\n`))
	b := []rune(strings.ReplaceAll(after, "\n", `\n`))
	common := 0
	for max(len(a), len(b)) > maxValueRunes && common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	cut := func(text []rune) string {
		if common > contextRunes {
			text = append([]rune("…"), text[common-contextRunes:]...)
		}
		if len(text) > maxValueRunes {
			return string(text[:maxValueRunes]) + "…"
		}
		return string(text)
	}
	return cut(a), cut(b)
}
