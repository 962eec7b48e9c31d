package secretsource

import (
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
)

// opaque is the default type of a Secret.
const opaque = "Opaque"

// Load reads a GenesisSecret file. Faults in its content are returned as one
// *yamlio.Error.
func Load(files *git.Tree, path string, lenient bool) (*Secret, []yamlio.Finding, error) {
	data, err := files.ReadText(path)
	if err != nil {
		return nil, nil, fmt.Errorf("read GenesisSecret: %w", err)
	}
	return Parse(data, path, lenient)
}

// Parse parses the content of a GenesisSecret file. A lenient parse returns unknown
// fields as warnings.
func Parse(data []byte, path string, lenient bool) (*Secret, []yamlio.Finding, error) {
	s := &Secret{Path: path, Provider: config.DefaultProvider, Static: map[string]string{}}
	warnings, err := config.ReadDocument(data, path, "a GenesisSecret with a spec", lenient, func(r config.Reader, root *yamlio.Node) {
		parser{r, s}.root(root)
	})
	if err != nil {
		return nil, nil, err
	}
	return s, warnings, nil
}

type parser struct {
	config.Reader
	secret *Secret
}

func (p parser) root(n *yamlio.Node) {
	ignore := func(*yamlio.Node, string) {} // accepted because kubectl users are used to writing them
	hasSpec := false
	before := p.Findings()
	p.Mapping(n, "",
		yamlio.Field{Key: "apiVersion", Read: ignore},
		yamlio.Field{Key: "kind", Read: ignore},
		yamlio.Field{Key: "metadata", Read: ignore},
		yamlio.Field{Key: "spec", Read: func(v *yamlio.Node, at string) { hasSpec = true; p.spec(v, at) }},
	)
	if !hasSpec && p.Findings() == before {
		p.Missing(n, "", "spec")
	}
}

func (p parser) spec(n *yamlio.Node, at string) {
	s := p.secret
	before := p.Findings()
	p.Mapping(n, at,
		yamlio.Field{Key: "provider", Read: func(v *yamlio.Node, at string) {
			name := p.Text(v, at)
			if name != "" {
				s.Provider = name
			}
		}},
		yamlio.Field{Key: "secrets", Read: func(v *yamlio.Node, at string) {
			p.List(v, at, func(v *yamlio.Node, at string) { s.Sources = append(s.Sources, p.source(v, at)) })
		}},
		yamlio.Field{Key: "static", Read: func(v *yamlio.Node, at string) { s.Static = p.static(v, at) }},
		yamlio.Field{Key: "outputs", Read: func(v *yamlio.Node, at string) {
			p.List(v, at, func(v *yamlio.Node, at string) { s.Outputs = append(s.Outputs, p.output(v, at)) })
		}},
	)
	if len(s.Outputs) == 0 && p.Findings() == before {
		p.Missing(n, at, "outputs")
	}
}

func (p parser) source(n *yamlio.Node, at string) Source {
	s := Source{Line: p.Line(n)}
	p.Mapping(n, at,
		yamlio.Field{Key: "uri", Read: func(v *yamlio.Node, at string) { s.URI = p.Text(v, at) }},
		yamlio.Field{Key: "preferLabel", Read: func(v *yamlio.Node, at string) { s.PreferLabel = p.Bool(v, at) }},
		yamlio.Field{Key: "items", Read: func(v *yamlio.Node, at string) {
			p.Entries(v, at, func(key, value *yamlio.Node, at string) {
				s.Items = append(s.Items, p.item(key, value, at))
			})
		}},
	)
	return s
}

func (p parser) item(key, value *yamlio.Node, at string) Item {
	i := Item{Field: key.Value, Line: p.Line(key)}
	before := p.Findings()
	p.Mapping(value, at, yamlio.Field{Key: "mapTo", Read: func(v *yamlio.Node, at string) {
		i.MapTo = p.Text(v, at)
		p.dataKey(v, at, i.MapTo)
	}})
	if i.MapTo == "" && p.Findings() == before {
		p.Missing(value, at, "mapTo")
	}
	return i
}

func (p parser) static(n *yamlio.Node, at string) map[string]string {
	all := p.TextMap(n, at)
	for key := range all {
		p.dataKey(n, at, key)
	}
	return all
}

// dataKey reports names that aren't valid keys of a Secret.
func (p parser) dataKey(n *yamlio.Node, at, key string) {
	problems := validation.IsConfigMapKey(key)
	if key != "" && len(problems) > 0 {
		p.Found(n, at, "%s isn't a valid Secret key: %s", strconv.Quote(key), strings.Join(problems, "; "))
	}
}

func (p parser) output(n *yamlio.Node, at string) Output {
	o := Output{Line: p.Line(n)}
	hasSecret := false
	before := p.Findings()
	p.Mapping(n, at,
		yamlio.Field{Key: "stdout", Read: func(v *yamlio.Node, at string) { o.Stdout = true; p.Mapping(v, at) }},
		yamlio.Field{
			Key:  "kubernetesSecret",
			Read: func(v *yamlio.Node, at string) { hasSecret = true; p.kubernetes(v, at, &o) },
		},
	)
	if p.Findings() == before && o.Stdout == hasSecret {
		p.Found(n, at, "wanted either kubernetesSecret or stdout: {}")
	}
	return o
}

func (p parser) kubernetes(n *yamlio.Node, at string, o *Output) {
	o.Type = opaque
	before := p.Findings()
	p.Mapping(n, at,
		yamlio.Field{Key: "namespace", Read: func(v *yamlio.Node, at string) { o.Namespace = p.Namespace(v, at) }},
		yamlio.Field{Key: "name", Read: func(v *yamlio.Node, at string) { o.Name = p.Text(v, at) }},
		yamlio.Field{Key: "labels", Read: func(v *yamlio.Node, at string) { o.Labels = p.TextMap(v, at) }},
		yamlio.Field{Key: "annotations", Read: func(v *yamlio.Node, at string) { o.Annotations = p.TextMap(v, at) }},
		yamlio.Field{Key: "type", Read: func(v *yamlio.Node, at string) {
			kind := p.Text(v, at)
			if kind != "" {
				o.Type = kind
			}
		}},
		yamlio.Field{Key: "context", Read: func(v *yamlio.Node, at string) {
			if p.Text(v, at) != "" {
				p.Warn(v, at, "has no effect: a run always uses its own context. Use context_matches to restrict the context")
			}
		}},
	)
	if p.Findings() > before {
		return
	}
	if o.Name == "" {
		p.Missing(n, at, "name")
	} else if problems := validation.IsDNS1123Subdomain(o.Name); len(problems) > 0 {
		p.Found(n, at+".name", "%s isn't a valid Secret name: %s", strconv.Quote(o.Name), strings.Join(problems, "; "))
	}
}
