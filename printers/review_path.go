package printers

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// step is one element of a path: the key of a mapping, or an item of a list.
type step struct {
	name string
	// item is set for an item of a list. byPosition says that its name is an index.
	item, byPosition bool
}

// steps is the path of a field.
type steps []step

func (p steps) with(s step) steps { return append(slices.Clip(p), s) }

func position(i int) step { return step{name: strconv.Itoa(i), item: true, byPosition: true} }

var plainKey = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_-]*$`)

// String returns an escaped path such as containers[web].image or data["nginx.conf"].
func (p steps) String() string {
	var b strings.Builder
	for _, s := range p {
		switch {
		case s.item:
			b.WriteString("[" + cleanCell(s.name) + "]")
		case plainKey.MatchString(s.name):
			b.WriteString("." + s.name)
		default:
			b.WriteString("[" + strconv.Quote(s.name) + "]")
		}
	}
	return strings.TrimPrefix(b.String(), ".")
}

// stable returns the path up to its first index. An inserted item changes all later indexes.
func (p steps) stable() steps {
	if i := slices.IndexFunc(p, func(s step) bool { return s.byPosition }); i >= 0 {
		return p[:i]
	}
	return p
}

// short leaves out the parts of a path that all objects of a kind have.
func (p steps) short(kind string) string {
	text := p.String()
	if kind == definitionKind {
		text = strings.NewReplacer("spec.versions[", "versions[", ".schema.openAPIV3Schema.properties.", ".", ".properties.", ".").Replace(text)
	}
	for _, prefix := range [][2]string{
		{"metadata.labels", "labels"},
		{"metadata.annotations", "annotations"},
		{"spec.template.spec.", ""},
		{"spec.jobTemplate.spec.template.spec.", ""},
		{"spec.template.metadata.", "template."},
	} {
		if rest, ok := strings.CutPrefix(text, prefix[0]); ok {
			return prefix[1] + rest
		}
	}
	return text
}

// listKey returns the field that identifies the items of both lists, or "".
func listKey(a, b []any) string {
	for _, key := range []string{"name", "mountPath", "containerPort", "port", "key", "host", "path", "type"} {
		if len(indexBy(a, key)) == len(a) && len(indexBy(b, key)) == len(b) {
			return key
		}
	}
	return ""
}

// indexBy returns the items that have a field, by its value.
func indexBy(list []any, key string) map[string]any {
	out := map[string]any{}
	for _, item := range list {
		if name := itemName(item, key); name != "" {
			out[name] = item
		}
	}
	return out
}

func itemName(item any, key string) string {
	switch v := dig(item, key).(type) {
	case nil, map[string]any, []any:
		return ""
	default:
		return fmt.Sprint(v)
	}
}

// dig returns the value below some keys, or nil.
func dig(value any, keys ...string) any {
	for _, key := range keys {
		value = asMap(value)[key]
	}
	return value
}

func asMap(value any) map[string]any {
	m, _ := value.(map[string]any)
	return m
}

func asList(value any) []any {
	list, _ := value.([]any)
	return list
}

// resolve reads the path of a plan.Difference with the help of both versions of the object. Keys
// aren't quoted there, so only the object shows where a key with dots ends.
func resolve(path string, a, b any) steps {
	var out steps
	for path != "" {
		var s step
		if path[0] == '[' {
			element, rest, ok := cutElement(path)
			if !ok {
				return out.with(step{name: path})
			}
			s, a, b = element.resolve(asList(a), asList(b), path[1:len(path)-len(rest)-1])
			path = rest
		} else {
			s.name = leadingKey(path[1:], asMap(a), asMap(b))
			path, a, b = path[1+len(s.name):], dig(a, s.name), dig(b, s.name)
		}
		out = append(out, s)
	}
	return out
}

// leadingKey returns the longest key of the mappings that begins a path, or its first word.
func leadingKey(path string, a, b map[string]any) string {
	key := path
	for end := len(path); end > 0; end = strings.LastIndexAny(path[:end], ".[") {
		key = path[:end]
		if sideOf(a, key).has || sideOf(b, key).has {
			break
		}
	}
	return key
}

// resolve finds the element in two versions of a list. text is its name if neither has it.
func (e listElement) resolve(a, b []any, text string) (s step, inA, inB any) {
	key := listKey(a, b)
	for _, list := range [][]any{a, b} {
		for i, item := range list {
			switch name := itemName(item, key); {
			case !e.is(i, item):
			case key == "":
				return position(i), item, nil
			case e.index >= 0 && (i >= min(len(a), len(b)) || name != itemName(b[i], key)):
				return position(i), item, nil // the plan compared two different items
			default:
				return step{name: name, item: true}, indexBy(a, key)[name], indexBy(b, key)[name]
			}
		}
	}
	return step{name: text, item: true}, nil, nil
}

// is reports whether the element names an item. The item may lack keys that have defaults.
func (e listElement) is(i int, item any) bool {
	if e.value != nil {
		return fmt.Sprint(item) == *e.value
	}
	found := i == e.index
	for key, want := range e.keys {
		have := itemName(item, key)
		if have != "" && have != want {
			return false
		}
		found = found || have != ""
	}
	return found
}
