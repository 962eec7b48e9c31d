package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Similar is an object that has left the files, and that a new object resembles.
type Similar struct {
	Name string
	// IsDeleted is false if the run leaves the object in the cluster.
	IsDeleted bool
	// before and after are both objects, masked together and with the same name.
	before, after map[string]any
}

// describeNewObjects adds the facts that depend on the other objects of a plan.
func (b builder) describeNewObjects(r *Plan, p *plan.Plan) {
	isDeleted := map[object.Ref]bool{}
	for _, o := range p.Objects {
		if o.Op == plan.OpDelete {
			isDeleted[o.Ref] = true
		}
	}
	for i, o := range p.Objects {
		if o.Similar != nil && o.Op == plan.OpCreate && !plan.HasGeneratedName(o.Desired) {
			r.Objects[i].Similar = b.maskSimilar(o)
			r.Objects[i].Similar.IsDeleted = isDeleted[o.Similar.Ref]
		}
	}
	r.markAdditions(p.Omitted)
}

// maskSimilar masks both objects with the rules of both.
func (b builder) maskSimilar(o *plan.Object) *Similar {
	old := o.Similar
	masker := b.maskerFor(o).WithRules(old.MaskRules(b.rules))
	before, after := masker.Pair(old.Diff.Before, old.Diff.After)
	return &Similar{Name: old.Ref.Name, before: before, after: o.WithoutGenerated(after)}
}

// markAdditions sets IsAddition. A Namespace often exists before the first installation, so it doesn't count.
func (r *Plan) markAdditions(omitted []*plan.Object) {
	isInstalled := map[string]bool{}
	for _, o := range r.Objects {
		exists := o.Op == plan.OpNone || o.Op == plan.OpAdopt || o.Before != nil || o.Missing
		if exists && o.Kind != kinds.Namespace.Kind {
			isInstalled[o.Manifest] = true
		}
	}
	for _, o := range omitted {
		if o.Live != nil && o.Ref.Kind != kinds.Namespace.Kind {
			isInstalled[o.Manifest] = true
		}
	}
	for _, l := range r.Leftover {
		isInstalled[l.Manifest] = true
	}
	for _, list := range [][]Object{r.Objects, r.Hooks} {
		for i, o := range list {
			list[i].IsAddition = o.Op == plan.OpCreate && !o.Missing && isInstalled[o.Manifest]
		}
	}
}

// SinceSimilar returns a new object as a change of Similar, which must be set.
func (o Object) SinceSimilar() Object {
	o.Before = o.Similar.before
	o.After = o.Similar.after
	o.Differences = nil
	return o
}

// SinceEmpty returns a new object as a change of one that has only its kind and its name.
func (o Object) SinceEmpty() Object {
	metadata := map[string]any{}
	for _, key := range []string{"name", "namespace"} {
		if value, exists := asMap(o.After["metadata"])[key]; exists {
			metadata[key] = value
		}
	}
	o.Before = map[string]any{"apiVersion": o.After["apiVersion"], "kind": o.After["kind"], "metadata": metadata}
	o.Differences = nil
	return o
}

// FollowsName reports whether a change since Similar only puts the new name into a label or into the selector of the object.
func (o Object) FollowsName(c Change) bool {
	before, after, isText := c.Texts()
	if !isText || after != strings.ReplaceAll(before, o.Similar.Name, o.Name) {
		return false
	}
	var keys []string
	for _, s := range c.Path[:len(c.Path)-1] {
		keys = append(keys, s.Name)
	}
	return slices.Contains([]string{
		"metadata.labels", "spec.selector", "spec.selector.matchLabels", "spec.template.metadata.labels",
		"spec.jobTemplate.metadata.labels", "spec.jobTemplate.spec.template.metadata.labels",
	}, strings.Join(keys, "."))
}

// ListHostAccess returns the ways in which the Pods of a workload reach their node, such as hostPID.
func (o Object) ListHostAccess() []Fact {
	pod := findPodSpec(o.After)
	var privileged, namespaces, paths []any
	for _, container := range kinds.Containers(pod) {
		if object.Field(container, "securityContext", "privileged") == true {
			privileged = append(privileged, fmt.Sprint(container["name"]))
		}
	}
	for _, key := range listHostNamespaces() {
		if pod[key] == true {
			namespaces = append(namespaces, key)
		}
	}
	for _, volume := range fields.MapsAt(pod, "volumes") {
		if volume["hostPath"] != nil {
			paths = append(paths, fields.TextAt(volume, "hostPath", "path"))
		}
	}
	all := []Fact{{Label: privilegedLabel, Values: privileged}, {Values: namespaces}, {Label: "hostPath", Values: paths}}
	return slices.DeleteFunc(all, func(f Fact) bool { return f.Values == nil })
}

const privilegedLabel = "privileged container"

func listHostNamespaces() []string { return []string{"hostNetwork", "hostPID", "hostIPC"} }
