package plan

import (
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Hide masks the strings that secret matches in all later reports, regardless of the mask rules.
// Use it for secrets that only the caller knows, such as package settings, which may appear in any
// kind.
func (p *Plan) Hide(secret func(text string) bool) {
	for _, o := range p.Objects {
		var paths []object.Path
		seen := map[string]bool{}
		for _, body := range []map[string]any{o.Desired.Body, o.Live, o.before, o.after, o.live, o.result} {
			for _, path := range secretPaths(body, nil, secret) {
				if text := strings.Join(path, "\x00"); !seen[text] {
					seen[text] = true
					paths = append(paths, path)
				}
			}
		}
		o.hidden = append(o.hidden, mask.HidePaths(o.Ref, paths)...)
	}
}

// secretPaths returns the paths of the strings that contain secrets. Map keys are never masked.
func secretPaths(value any, at object.Path, secret func(string) bool) []object.Path {
	below := func(element string) object.Path { return append(at[:len(at):len(at)], element) }
	var all []object.Path
	switch v := value.(type) {
	case string:
		if len(at) > 0 && secret(v) {
			return []object.Path{at}
		}
	case []any:
		for i, item := range v {
			all = append(all, secretPaths(item, below(strconv.Itoa(i)), secret)...)
		}
	case map[string]any:
		for key, item := range v {
			all = append(all, secretPaths(item, below(key), secret)...)
		}
	}
	return all
}
