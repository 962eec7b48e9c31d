package yamlio

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// expand adds an object, or all objects of a list. n is the node of value and provides
// the position.
func (l *loader) expand(value any, n *Node) {
	body, ok := value.(map[string]any)
	if !ok {
		l.Found(n, "", "the document is %s; wanted a mapping with apiVersion, kind and metadata",
			object.TypeName(value))
		return
	}
	if isList(body) {
		l.expandList(body, n)
		return
	}
	l.add(body, n)
}

// isList reports whether body is a list of objects. A typed list (RoleList) has items
// at the top level and no name. A custom resource of a kind such as AllowList has a
// name.
func isList(body map[string]any) bool {
	kind, _ := body["kind"].(string)
	if kind == "List" {
		return true
	}
	_, hasItems := body["items"]
	return hasItems && strings.HasSuffix(kind, "List") && object.RefOf(body).Name == ""
}

func (l *loader) expandList(list map[string]any, n *Node) {
	kind, _ := list["kind"].(string)
	value, given := list["items"]
	if !given {
		l.Found(n, joinParts(kind, "items"), "missing")
		return
	}
	if value == nil {
		return // a loop in a template may produce no items
	}
	items, ok := value.([]any)
	if !ok {
		l.Found(l.Lookup(n, "items"), joinParts(kind, "items"), "wanted a list, found %s", object.TypeName(value))
		return
	}
	node := l.Lookup(n, "items")
	for i, item := range items {
		l.expandItem(list, item, Resolve(node.Content[i]), i)
	}
}

func (l *loader) expandItem(list map[string]any, item any, n *Node, i int) {
	body, ok := item.(map[string]any)
	if !ok {
		l.Found(n, fmt.Sprintf("items[%d]", i), "wanted a mapping, found %s", object.TypeName(item))
		return
	}
	l.expand(withItemKind(body, list), n)
}

// withItemKind sets the kind of an item in a typed list (RoleList) if the item doesn't have
// one.
func withItemKind(item, list map[string]any) map[string]any {
	kind, _ := list["kind"].(string)
	if kind == "List" || item["kind"] != nil || item["apiVersion"] != nil {
		return item
	}
	item["kind"] = strings.TrimSuffix(kind, "List")
	item["apiVersion"] = list["apiVersion"]
	return item
}
