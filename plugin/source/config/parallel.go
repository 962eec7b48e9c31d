package config

import (
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// typeParallel is an obsolete type for an entry that contains other entries. It is also
// the key of its options block.
const typeParallel = "parallel"

// children reads the options block of an entry of type parallel.
func (d *document) children(n *yamlio.Node, at string) (list *yamlio.Node) {
	d.Mapping(n, at, []yamlio.Field{{Key: "children", Read: func(v *yamlio.Node, _ string) { list = v }}}...)
	return list
}

// parallel replaces the entry with its children. Manifests without dependencies run
// concurrently anyway.
func (d *document) parallel(n *yamlio.Node, at string, p *parts) {
	d.Warn(n, at, "type parallel is obsolete: its children are ordinary manifests. Use dependsOn to order manifests")
	// Versions with this type required a path and ignored it.
	d.withoutEffect(n, at, p, "of type parallel", "type", typeParallel, "name", "description", "dependsOn", "tags", "tests", "path")
	if p.children == nil {
		d.Missing(n, at, "parallel.children")
		return
	}
	first := len(d.loader.manifests)
	d.List(p.children, yamlio.Join(at, "parallel.children"), d.entry)
	children := d.loader.manifests[first:]
	var names []string
	for i, child := range children {
		d.inherit(child, p)
		if child.Name == "" && p.Name != "" {
			child.Name = p.Name + "-" + strconv.Itoa(i+1)
		}
		names = append(names, child.Name)
	}
	if len(children) > 0 {
		last := children[len(children)-1]
		last.Tests = append(last.Tests, p.Tests...)
	}
	if d.loader.parallel == nil {
		d.loader.parallel = map[string][]string{}
	}
	d.loader.parallel[p.Name] = names
}

// inherit copies the tags and dependencies of the parallel entry to a child.
func (d *document) inherit(child *entry, p *parts) {
	child.Tags = append(child.Tags, p.Tags...)
	child.needs = append(child.needs, p.needs...)
}
