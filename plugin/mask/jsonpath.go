package mask

import (
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// parseJSONPaths parses a comma-separated list of simple JSON paths, such as
// "$.spec.env[*].value,$.data['a.b']". A comma in a path is written as "\,". ok is
// false if a path has unsupported syntax (filters, "..", slices).
func parseJSONPaths(list string) (paths []object.Path, ok bool) {
	const comma = "\x00"
	for _, text := range strings.Split(strings.ReplaceAll(list, `\,`, comma), ",") {
		text = strings.TrimSpace(strings.ReplaceAll(text, comma, ","))
		if text == "" {
			continue
		}
		path, ok := parseJSONPath(text)
		if !ok {
			return nil, false
		}
		paths = append(paths, path)
	}
	return paths, len(paths) > 0
}

func parseJSONPath(text string) (object.Path, bool) {
	rest := strings.TrimPrefix(text, "$")
	if rest == text && !strings.HasPrefix(text, ".") {
		rest = "." + text
	}
	var path object.Path
	for rest != "" {
		element, left, ok := nextElement(rest)
		if !ok {
			return nil, false
		}
		path = append(path, element)
		rest = left
	}
	return path, len(path) > 0
}

// nextElement splits off the first element: ".key", "['key']", "[\"key\"]", "[0]" or
// "[*]".
func nextElement(text string) (element, rest string, ok bool) {
	if name, found := strings.CutPrefix(text, "."); found {
		end := strings.IndexAny(name, ".[")
		if end < 0 {
			end = len(name)
		}
		return name[:end], name[end:], end > 0 && isPlainName(name[:end])
	}
	if inner, found := strings.CutPrefix(text, "["); found {
		return bracketElement(inner)
	}
	return "", "", false
}

func bracketElement(inner string) (element, rest string, ok bool) {
	if inner != "" && (inner[0] == '\'' || inner[0] == '"') {
		quote := inner[:1]
		key, after, found := strings.Cut(inner[1:], quote)
		rest, closed := strings.CutPrefix(after, "]")
		return key, rest, found && closed && key != "" && isPlainName(key)
	}
	element, rest, found := strings.Cut(inner, "]")
	if element != "*" {
		index, err := strconv.Atoi(element)
		if err != nil || index < 0 {
			return "", "", false
		}
	}
	return element, rest, found
}

// isPlainName refuses filters and names that have another meaning in a Path.
func isPlainName(name string) bool {
	return name == "*" || !strings.ContainsAny(name, `*?@()'"\`)
}
