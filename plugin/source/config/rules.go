package config

import (
	"errors"
	"io/fs"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// rules reads the files with kapp configuration that a tazuna.yaml names. Their rules
// apply to all manifests, even if an included file names them. Errors in these files
// are reported together with the errors in tazuna.yaml.
func (d *document) rules(n *yamlio.Node, at string) {
	d.List(n, at, func(v *yamlio.Node, at string) {
		before := d.Findings()
		path := d.Path(v, at)
		if path == "" || d.Findings() > before {
			return
		}
		data, err := d.loader.options.ReadText(path)
		var system *fs.PathError
		switch {
		case errors.As(err, &system):
			d.Found(v, at, "%s can't be read: %v", path, system.Err)
			return
		case err != nil:
			d.Found(v, at, "%s can't be read: %v", path, err)
			return
		}
		l := &rules.Loader{Lenient: d.Lenient}
		found, err := l.Parse(data, path)
		d.loader.warnings = append(d.loader.warnings, l.Warnings...)
		var wrong *yamlio.Error
		if errors.As(err, &wrong) {
			d.loader.findings = append(d.loader.findings, wrong.Findings...)
			return
		}
		s := &d.loader.file.Tazuna.Spec
		s.Rules = s.Rules.With(found)
	})
}
