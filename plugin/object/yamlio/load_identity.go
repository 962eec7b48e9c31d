package yamlio

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// add validates the identity of an object and adds the object.
func (l *loader) add(body map[string]any, n *Node) {
	before := l.Findings()
	c := identityCheck{loader: l, body: body, node: n}
	c.apiVersion()
	c.text("kind")
	c.metadata()
	if l.Findings() == before {
		l.objects = append(l.objects, object.Object{
			Body:   body,
			Origin: object.Origin{File: l.File, Document: l.number, Line: n.Line},
			Source: l.text.Source(n.Line),
		})
	}
}

// identityCheck validates the fields that identify an object.
type identityCheck struct {
	*loader
	body map[string]any
	node *Node
}

// refuse reports a finding at the position of the field. If the field is missing, it
// uses the position of the object.
func (c identityCheck) refuse(path []string, text string, args ...any) {
	n := c.Lookup(c.node, path...)
	if n == nil {
		n = c.node
	}
	kind, _ := c.body["kind"].(string)
	c.Found(n, joinParts(kind, strings.Join(path, ".")), text, args...)
}

// text reads a field that must be a non-empty string.
func (c identityCheck) text(path ...string) (string, bool) {
	value := object.Field(c.body, path...)
	text, ok := value.(string)
	switch {
	case value == nil || (ok && text == ""):
		c.refuse(path, "missing%s", otherCase(c.body, path))
		return "", false
	case !ok:
		c.refuse(path, "wanted text, found %s; quote it", object.TypeName(value))
		return "", false
	}
	return text, true
}

func (c identityCheck) apiVersion() {
	text, ok := c.text("apiVersion")
	if !ok {
		return
	}
	group, version, found := strings.Cut(text, "/")
	if found && (group == "" || version == "" || strings.Contains(version, "/")) {
		c.refuse([]string{"apiVersion"}, "wanted VERSION or GROUP/VERSION")
	}
}

func (c identityCheck) metadata() {
	value := c.body["metadata"]
	metadata, ok := value.(map[string]any)
	if !ok && value != nil {
		c.refuse([]string{"metadata"}, "wanted a mapping, found %s", object.TypeName(value))
		return
	}
	c.name(metadata)
	namespace := metadata["namespace"]
	if namespace != nil {
		if _, ok := namespace.(string); !ok {
			c.refuse([]string{"metadata", "namespace"}, "wanted text, found %s; quote it", object.TypeName(namespace))
		}
	}
	c.texts(metadata, "labels")
	c.texts(metadata, "annotations")
}

func (c identityCheck) name(metadata map[string]any) {
	name := metadata["name"]
	if metadata["generateName"] != nil && (name == nil || name == "") {
		c.refuse([]string{"metadata", "generateName"},
			"an object with generateName can't be applied or tracked, because each run would create another one; set metadata.name")
		return
	}
	c.text("metadata", "name")
}

// texts validates labels and annotations. The server only accepts strings, and its
// message about a number contains neither file nor key.
func (c identityCheck) texts(metadata map[string]any, key string) {
	value := metadata[key]
	if value == nil || c.Dialect == Released {
		return
	}
	path := []string{"metadata", key}
	m, ok := value.(map[string]any)
	if !ok {
		c.refuse(path, "wanted a mapping, found %s", object.TypeName(value))
		return
	}
	for _, name := range slices.Sorted(maps.Keys(m)) {
		_, ok := m[name].(string)
		if !ok && m[name] != nil {
			c.refuse(append(path, name), "wanted text, found %s; quote it", object.TypeName(m[name]))
		}
	}
}

// otherCase returns a hint if a key of the path exists with another letter case.
func otherCase(body map[string]any, path []string) string {
	for _, expected := range path {
		for _, key := range slices.Sorted(maps.Keys(body)) {
			if key != expected && strings.EqualFold(key, expected) {
				return ": keys are case-sensitive, write " + expected + " instead of " + key
			}
		}
		body, _ = body[expected].(map[string]any)
	}
	return ""
}
