package report

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
	smdvalue "sigs.k8s.io/structured-merge-diff/v7/value"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Restore completes a report that was decoded from JSON, which has its paths and predicates only as text.
func (r *Plan) Restore() {
	r.markAdditions(nil)
	for i, f := range r.Effects {
		r.Effects[i].IsEffect = true
		r.Effects[i].Predicate = parsePredicate(f)
	}
	for i, f := range r.Remarks {
		if f.IsRisk() {
			r.Remarks[i].Predicate = parsePredicate(f)
		}
	}
	for i, f := range r.Added {
		r.Added[i].At = parsePath(&fields.Finder{}, f.Path, nil, nil)
	}
	for position, o := range r.Objects {
		var finder fields.Finder
		for _, list := range [][]plan.Difference{o.Differences, o.Hidden} {
			for i := range list {
				list[i].At = parsePath(&finder, list[i].Path, o.Before, o.After)
				list[i].RestartsPods = plan.RestartsPods(o.After, list[i])
			}
		}
		// The JSON of a controller only has the text.
		r.Objects[position].HasOnlyConflicts = o.Op.IsRefusal() && o.Reason == plan.DescribeConflicts(o.Differences)
	}
}

func parsePredicate(f plan.Finding) string {
	return strings.TrimPrefix(f.Message, f.Object.String()+" ")
}

// parsePath reads a path such as .spec.containers[name="app"].image. Field names aren't quoted, so
// only the two versions of the object show where a name with dots ends. An invalid rest becomes a
// field name.
func parsePath(finder *fields.Finder, text string, a, b any) fieldpath.Path {
	var out fieldpath.Path
	for text != "" {
		if text[0] != '[' {
			name := findLeadingKey(text[1:], asMap(a), asMap(b))
			out = append(out, fields.Name(name))
			text = text[1+len(name):]
			a = asMap(a)[name]
			b = asMap(b)[name]
			continue
		}
		e, rest, ok := cutElement(text)
		if !ok {
			return append(out, fields.Name(text))
		}
		item := func(list any) any {
			i := finder.IndexOf(asList(list), e)
			if i >= 0 {
				return asList(list)[i]
			}
			return nil
		}
		out = append(out, e)
		text = rest
		a = item(a)
		b = item(b)
	}
	return out
}

// findLeadingKey returns the longest key of the mappings that begins a path, or its first word.
func findLeadingKey(path string, a, b map[string]any) string {
	key := path
	for end := len(path); end > 0; end = strings.LastIndexAny(path[:end], ".[") {
		key = path[:end]
		if fields.Get(a, key).OK || fields.Get(b, key).OK {
			break
		}
	}
	return key
}

var (
	indexElement = regexp.MustCompile(`^\[(\d{1,9})\]`)
	// keyValue matches a key, or the value of a set, with the comma or the bracket after it.
	keyValue = regexp.MustCompile(`^([^=\]]*)=("(?:[^"\\]|\\.)*"|[^",\]]*)([,\]])`)
)

// cutElement parses [0], [="v"] or [name="a",port=80] at the beginning of a path.
func cutElement(text string) (e fieldpath.PathElement, rest string, ok bool) {
	m := indexElement.FindStringSubmatch(text)
	if m != nil {
		index, err := strconv.Atoi(m[1])
		return fieldpath.PathElement{Index: &index}, text[len(m[0]):], err == nil
	}
	var keys smdvalue.FieldList
	for rest = text[1:]; ; {
		m := keyValue.FindStringSubmatch(rest)
		if m == nil {
			return e, "", false
		}
		value := fields.PathValue(parseScalar(m[2]))
		rest = rest[len(m[0]):]
		if m[1] == "" {
			return fieldpath.PathElement{Value: value}, rest, m[3] == "]"
		}
		keys = append(keys, smdvalue.Field{Name: m[1], Value: *value})
		if m[3] == "]" {
			return fieldpath.PathElement{Key: &keys}, rest, true
		}
	}
}

func parseScalar(text string) any {
	if unquoted, err := strconv.Unquote(text); err == nil {
		return unquoted
	}
	if text == "true" || text == "false" {
		return text == "true"
	}
	return json.Number(text)
}
