package chart

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// keyTree has the keys that a chart declares. A key without children accepts any content.
type keyTree map[string]keyTree

func (t keyTree) add(path ...string) keyTree {
	for _, key := range path {
		if t[key] == nil {
			t[key] = keyTree{}
		}
		t = t[key]
	}
	return t
}

func (t keyTree) addValues(values map[string]any) {
	for key, value := range values {
		inner, _ := value.(map[string]any)
		t.add(key).addValues(inner)
	}
}

// addChart adds the keys of values.yaml and of the sub-charts, and the keys that switch these on.
// global is the tree for the values that all charts share.
func (t keyTree) addChart(c *helmchart.Chart, global keyTree) {
	t.addValues(c.Values)
	shared, _ := c.Values[globalKey].(map[string]any)
	global.addValues(shared)
	for _, d := range c.Metadata.Dependencies {
		for condition := range strings.SplitSeq(d.Condition, ",") {
			condition = strings.TrimSpace(condition)
			if condition != "" {
				t.add(strings.Split(condition, ".")...)
			}
		}
		for _, tag := range d.Tags {
			t.add("tags", tag)
		}
	}
	for name, child := range indexSubCharts(c) {
		t.add(name).addChart(child, global)
	}
}

// indexSubCharts returns the sub-charts by the key of their values.
func indexSubCharts(c *helmchart.Chart) map[string]*helmchart.Chart {
	all := map[string]*helmchart.Chart{}
	names := subNames(c)
	for _, child := range c.Dependencies() {
		if slices.Contains(names, child.Name()) {
			all[child.Name()] = child
		}
		for _, d := range c.Metadata.Dependencies {
			if d.Name == child.Name() && d.Alias != "" {
				all[d.Alias] = child
			}
		}
	}
	return all
}

const globalKey = "global"

// findUndeclared returns the paths of the outermost keys that the tree lacks.
func (t keyTree) findUndeclared(at []string, values map[string]any) (paths [][]string) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		path := append(slices.Clip(at), key)
		inner, _ := values[key].(map[string]any)
		if t[key] == nil {
			paths = append(paths, path)
		} else if len(t[key]) > 0 {
			paths = append(paths, t[key].findUndeclared(path, inner)...)
		}
	}
	return paths
}

// findMisspelt returns the declared key that a path almost certainly means, or nil.
func (t keyTree) findMisspelt(path []string) []string {
	parent := slices.Clip(path[:len(path)-1])
	name := path[len(path)-1]
	siblings := t.find(parent)
	nested := strings.Split(name, ".")
	if siblings.find(nested) != nil {
		return append(parent, nested...)
	}
	near := wording.Correct(name, slices.Sorted(maps.Keys(siblings)))
	if near != "" {
		return append(parent, near)
	}
	return nil
}

// findNearest returns a similar key in the same mapping, or the same key in another place. It
// returns nil if there is neither.
func (t keyTree) findNearest(path []string) []string {
	misspelt := t.findMisspelt(path)
	if misspelt != nil {
		return misspelt
	}
	parent := slices.Clip(path[:len(path)-1])
	name := path[len(path)-1]
	siblings := slices.Sorted(maps.Keys(t.find(parent)))
	if i := slices.IndexFunc(siblings, func(key string) bool { return sharesStem(name, key) }); i >= 0 {
		return append(parent, siblings[i])
	}
	for n := len(parent); n >= 0; n-- { // the closest mapping first
		below := t.find(parent[:n]).findName(name)
		if below != nil {
			return slices.Concat(parent[:n], below)
		}
	}
	hint := wording.Near(name, siblings)
	i := slices.IndexFunc(siblings, func(key string) bool {
		return hint != "" && wording.Near(name, []string{key}) == hint
	})
	if i >= 0 {
		return append(parent, siblings[i])
	}
	return nil
}

// sharesStem reports whether two keys begin alike for most of their length, as replicas and replicaCount do.
func sharesStem(a, b string) bool {
	a = strings.ToLower(a)
	b = strings.ToLower(b)
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	return 2*same > max(len(a), len(b)) && same >= min(len(a), len(b))-1
}

func (t keyTree) find(path []string) keyTree {
	for _, key := range path {
		t = t[key]
	}
	return t
}

// findName returns the shortest path that ends with a key, or nil.
func (t keyTree) findName(name string) (shortest []string) {
	if t[name] != nil {
		return []string{name}
	}
	for _, key := range slices.Sorted(maps.Keys(t)) {
		below := t[key].findName(name)
		if below != nil && (shortest == nil || len(below)+1 < len(shortest)) {
			shortest = append([]string{key}, below...)
		}
	}
	return shortest
}

// isDeclaredElsewhere reports whether the chart declares a key outside of the data of values.yaml:
// in its schema, or by its complete path in a template.
func isDeclaredElsewhere(c *helmchart.Chart, path []string) bool {
	child := indexSubCharts(c)[path[0]]
	if child != nil && len(path) > 1 && isDeclaredElsewhere(child, path[1:]) {
		return true
	}
	reference := []byte("Values." + strings.Join(path, "."))
	hasReference := func(text []byte) bool { return containsWord(text, reference) }
	if !strings.Contains(path[len(path)-1], ".") && slices.ContainsFunc(textsOf(c, true), hasReference) {
		return true
	}
	var schema map[string]any
	// Rendering reports an invalid schema.
	return bytes.Contains(c.Schema, []byte(path[len(path)-1])) &&
		json.Unmarshal(c.Schema, &schema) == nil &&
		hasProperty(schema, path)
}

// containsWord reports whether a text has the word without a further letter or digit after it.
func containsWord(text, word []byte) bool {
	for {
		_, after, found := bytes.Cut(text, word)
		if !found || len(after) == 0 || !isWordByte(after[0]) {
			return found
		}
		text = after
	}
}

func isWordByte(b byte) bool {
	return b == '_' || (b >= '0' && b <= '9') || (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z')
}

// hasProperty reports whether a JSON schema names a path. It follows references within the schema.
func hasProperty(root map[string]any, path []string) bool {
	resolve := func(node any) map[string]any {
		schema, _ := node.(map[string]any)
		ref, _ := schema["$ref"].(string)
		pointer, isLocal := strings.CutPrefix(ref, "#/")
		if !isLocal || schema["properties"] != nil {
			return schema
		}
		schema = root
		for step := range strings.SplitSeq(pointer, "/") {
			schema, _ = schema[step].(map[string]any)
		}
		return schema
	}
	var node any = root
	for _, key := range path {
		properties, _ := resolve(node)["properties"].(map[string]any)
		node = properties[key]
	}
	return node != nil
}
