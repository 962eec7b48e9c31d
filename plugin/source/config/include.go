package config

import (
	"errors"
	"io/fs"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// include is one included file.
type include struct {
	node     *yamlio.Node
	path, at string
}

// includes reads the list of included files of an entry.
func (d *document) includes(n *yamlio.Node, at string) []include {
	var all []include
	d.List(n, at, func(v *yamlio.Node, at string) {
		i := include{node: v, at: at}
		before := d.Findings()
		d.Mapping(v, at, []yamlio.Field{{Key: "path", Read: func(v *yamlio.Node, at string) { i.path = d.Path(v, at) }}}...)
		if i.path == "" && d.Findings() == before {
			d.Missing(v, at, "path")
		}
		all = append(all, i)
	})
	return all
}

// includeAll replaces an entry with the content of its included files.
func (d *document) includeAll(n *yamlio.Node, at string, p *parts) {
	d.withoutEffect(n, at, p, "with includes", "includes", "name", "description")
	for _, i := range p.includes {
		switch {
		case i.path == "":
		case d.within != nil:
			d.Found(i.node, yamlio.Join(i.at, "path"), "%s is included by an included file: include it from %s",
				i.path, d.within.File)
		default:
			d.include(i)
		}
	}
}

func (d *document) include(i include) {
	data, err := d.loader.options.ReadText(i.path)
	var system *fs.PathError
	switch {
	case errors.As(err, &system):
		d.Found(i.node, yamlio.Join(i.at, "path"), "%s can't be read: %v", i.path, system.Err)
	case err != nil:
		d.Found(i.node, yamlio.Join(i.at, "path"), "%s can't be read: %v", i.path, err)
	default:
		d.loader.document(data, i.path, d)
	}
}
