package rules

import (
	"encoding/json"
	"strconv"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// values reads a map of arbitrary JSON values. A number is an int64 if possible, and otherwise a
// json.Number with the original text.
func (r *reader) values(n *yaml.Node, at string) map[string]any {
	out := map[string]any{}
	pairs, _ := r.Pairs(n, at)
	for _, p := range pairs {
		out[p.Key.Value] = r.value(p.Value, yamlio.Join(at, p.Key.Value))
	}
	return out
}

func (r *reader) value(n *yaml.Node, at string) any {
	switch n.Kind {
	case yaml.MappingNode:
		return r.values(n, at)
	case yaml.SequenceNode:
		out := []any{}
		r.List(n, at, func(v *yaml.Node, at string) { out = append(out, r.value(v, at)) })
		return out
	}
	switch n.ShortTag() {
	case yaml.NodeTagNull:
		return nil
	case yaml.NodeTagBool:
		return r.Bool(n, at)
	case yaml.NodeTagInt, yaml.NodeTagFloat:
		return r.number(n, at)
	}
	return r.Text(n, at)
}

func (r *reader) number(n *yaml.Node, at string) any {
	if i, err := strconv.ParseInt(n.Value, 10, 64); err == nil {
		return i
	}
	if !json.Valid([]byte(n.Value)) {
		r.Found(n, at, "wanted a valid JSON number")
		return nil
	}
	return json.Number(n.Value)
}
