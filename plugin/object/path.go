package object

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// Path selects values in a body. An element is a key of a mapping or the index of a
// list item. "*" matches all of them, and "abc*" matches all keys that begin with abc.
// If an element is a key but the value is a list, the path applies to all items of the
// list. So {"containers", "env"} means {"containers", "*", "env"}.
type Path []string

// ParsePath reads the path of a field as the API server writes it, such as
// spec.containers[0].env or data[a.b].
func ParsePath(text string) Path {
	var path Path
	for _, step := range pathStep.FindAllStringSubmatch(text, -1) {
		path = append(path, step[1]+step[2])
	}
	return path
}

var pathStep = regexp.MustCompile(`\[([^\]]*)\]|([^.\[]+)`)

// In returns the value of one field, or nil if the body doesn't have it.
func (p Path) In(body map[string]any) any {
	var value any = body
	for _, step := range p {
		value = Child(value, step)
	}
	return value
}

// Child returns a field of a mapping or an item of a list, or nil if the value has none.
func Child(value any, step string) any {
	switch v := value.(type) {
	case map[string]any:
		return v[step]
	case []any:
		i, err := strconv.Atoi(step)
		if err == nil && i >= 0 && i < len(v) {
			return v[i]
		}
	}
	return nil
}

// Describe returns the path for a message: spec.containers[web].args[0]. Items of a list
// are named if they have a name.
func (p Path) Describe(body map[string]any) string {
	var out strings.Builder
	var value any = body
	for _, step := range p {
		_, inList := value.([]any)
		value = Child(value, step)
		name, _ := Field(value, "name").(string)
		switch {
		case inList:
			out.WriteString("[" + cmp.Or(name, step) + "]")
		case strings.ContainsAny(step, "./[]"):
			out.WriteString("[" + strconv.Quote(step) + "]")
		case out.Len() == 0:
			out.WriteString(step)
		default:
			out.WriteString("." + step)
		}
	}
	return out.String()
}
