package config

import (
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// providers reads the list of providers for secret values.
func (d *document) providers(n *yamlio.Node, at string) {
	d.List(n, at, func(v *yamlio.Node, at string) {
		before := d.Findings()
		p := d.provider(v, at)
		if d.Findings() > before {
			return
		}
		s := &d.loader.file.Tazuna.Spec
		for _, other := range s.Providers {
			if other.Name == p.Name {
				d.Found(v, yamlio.Join(at, "name"), "provider %s is defined twice", strconv.Quote(p.Name))
				return
			}
		}
		s.Providers = append(s.Providers, p)
	})
}

func (d *document) provider(n *yamlio.Node, at string) Provider {
	var p Provider
	before := d.Findings()
	blocks := map[ProviderType]*yamlio.Node{}
	d.Mapping(n, at, []yamlio.Field{
		{Key: "name", Read: func(v *yamlio.Node, at string) { p.Name = d.Text(v, at) }},
		{Key: "type", Read: func(v *yamlio.Node, at string) {
			p.Type = ProviderType(d.OneOf(v, at, string(ProviderEnvFile), string(ProviderOnePassword), string(ProviderTFState)))
		}},
		{Key: "onepassword", Read: func(v *yamlio.Node, at string) {
			blocks[ProviderOnePassword] = v
			d.Mapping(v, at)
		}},
		{Key: "tfstate", Read: func(v *yamlio.Node, at string) {
			blocks[ProviderTFState] = v
			p.States = d.loader.file.States
			d.Mapping(v, at, d.TextField("source", &p.State))
		}},
		{Key: "envfile", Read: func(v *yamlio.Node, at string) {
			blocks[ProviderEnvFile] = v
			d.Mapping(v, at, []yamlio.Field{{Key: "path", Read: func(v *yamlio.Node, at string) { p.Path = d.Path(v, at) }}}...)
		}},
	}...)
	if d.Findings() == before {
		d.checkProvider(n, at, p, blocks)
	}
	return p
}

// checkProvider reports missing fields and options that belong to another type.
func (d *document) checkProvider(n *yamlio.Node, at string, p Provider, blocks map[ProviderType]*yamlio.Node) {
	switch p.Name {
	case "":
		d.Missing(n, at, "name")
	case DefaultProvider:
		d.Found(n, yamlio.Join(at, "name"), "%s is reserved for the built-in provider", DefaultProvider)
	}
	if p.Type == "" {
		d.Missing(n, at, "type")
		return
	}
	for of, block := range blocks {
		if of != p.Type {
			d.Found(block, yamlio.Join(at, string(of)), "these options belong to type %s, but the provider has type %s",
				of, p.Type)
		}
	}
	err := p.States.Check(p.State, "output.any")
	if p.Type == ProviderTFState && err != nil {
		d.Found(n, yamlio.Join(at, "tfstate.source"), "%v", err)
	}
	if p.Type == ProviderEnvFile && p.Path == "" {
		d.Missing(n, at, "envfile.path")
	}
}
