package builder

import (
	"errors"
	"fmt"
	"strings"

	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// loadOutput loads kustomize's output. It loads one resource at a time, so that each
// object gets its own position.
func (r *reading) loadOutput(built resmap.ResMap) (object.Set, error) {
	var all object.Set
	var errs []error
	for _, res := range built.Resources() {
		set, err := r.load(res)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s %s: %w", res.GetKind(), res.GetName(), err))
			continue
		}
		all.Objects = append(all.Objects, set.Objects...)
		all.Warnings = append(all.Warnings, set.Warnings...)
	}
	return all, errors.Join(errs...)
}

// load reads one resource. It encodes the YAML nodes itself, because kustomize's
// encoding turns dates into timestamps and rounds large numbers.
func (r *reading) load(res *resource.Resource) (object.Set, error) {
	root := res.YNode()
	quoteWords(root)
	quoteLeadingTabs(root)
	text, err := yaml.String(root)
	if err != nil {
		return object.Set{}, r.scrubError(err)
	}
	set, err := yamlio.Load(strings.NewReader(text), "output of kustomize in "+r.file)
	if err != nil {
		return object.Set{}, err
	}
	at := object.Origin{File: r.file}
	for i, o := range set.Objects {
		if err := r.schemas.restore(o.Body); err != nil {
			return object.Set{}, err
		}
		written := r.origin(o)
		at = written.origin
		set.Objects[i].Origin = at
		set.Objects[i].Source = written.text
	}
	for i := range set.Warnings {
		set.Warnings[i].Origin = at
	}
	return set, nil
}

// quoteWords quotes yes, no, on, off, y and n. They are text for kustomize, but kubectl
// would read them as booleans.
func quoteWords(n *yaml.Node) {
	for _, c := range n.Content {
		quoteWords(c)
	}
	_, isWord := yamlio.BoolWord(n.Value)
	if isWord && len(n.Value) <= len("off") && n.Kind == yaml.ScalarNode && n.Style == 0 {
		n.Style = yaml.DoubleQuotedStyle
	}
}

// quoteLeadingTabs quotes texts that begin with a tab. kustomize would write them as invalid blocks.
func quoteLeadingTabs(n *yaml.Node) {
	for _, c := range n.Content {
		quoteLeadingTabs(c)
	}
	if n.Kind == yaml.ScalarNode && strings.HasPrefix(n.Value, "\t") {
		n.Style = yaml.DoubleQuotedStyle
	}
}
