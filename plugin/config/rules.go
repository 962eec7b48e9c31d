package config

import (
	"errors"
	"io/fs"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// rules reads the files with kapp configuration that a tazuna.yaml names. Their rules
// apply to all manifests, even if an included file names them. Errors in these files
// are reported together with the errors in tazuna.yaml.
func (d *document) rules(n *yaml.Node, at string) {
	d.List(n, at, func(v *yaml.Node, at string) {
		before := d.Findings()
		path := d.Path(v, at)
		if path == "" || d.Findings() > before {
			return
		}
		data, err := d.loader.options.ReadFile(path)
		var system *fs.PathError
		switch {
		case errors.As(err, &system):
			d.Found(v, at, "%s can't be read: %v", path, system.Err)
			return
		case err != nil:
			d.Found(v, at, "%s can't be read: %v", path, err)
			return
		}
		found, err := rules.Parse(data, path)
		var wrong *yamlio.Error
		if errors.As(err, &wrong) {
			d.loader.findings = append(d.loader.findings, wrong.Findings...)
			return
		}
		s := &d.loader.file.Tazuna.Spec
		s.Rules = s.Rules.With(found)
	})
}
