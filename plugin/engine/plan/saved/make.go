package saved

import (
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// About has the facts about a saved plan that aren't in the plan itself.
type About struct {
	Created     time.Time
	ToolVersion string
	ClusterUID  string
	Flags       map[string][]string
	KeyedBy     KeySource
	// Hooks are the hooks of the charts in their order.
	Hooks []Hook
	// Releases are the releases of the charts.
	Releases []Release
}

// Hook is a hook of a chart. When describes when it runs.
type Hook struct {
	When   string
	Object object.Object
}

// Make returns a saved plan. It returns ErrNoKey with the name of the object if there is no key for
// secret values.
func Make(review *plan.Review, d Digester, about About) (*File, error) {
	p := review.Plan
	masker := d.Masker
	masker.Show = false
	f := &File{
		APIVersion:    plan.APIVersion,
		Kind:          Kind,
		Created:       about.Created.UTC().Truncate(time.Second),
		ToolVersion:   about.ToolVersion,
		Flags:         about.Flags,
		KeyedBy:       about.KeyedBy,
		Releases:      about.Releases,
		Cluster:       NewCluster(p, about.ClusterUID),
		Manifests:     []Manifest{},
		Objects:       []Object{},
		Report:        report.New(review.WithPlan(withoutDryRuns(p)), masker),
		Format:        currentFormat,
		leftToCluster: map[object.Ref][]fieldpath.Path{},
	}
	var err error
	f.Hooks, err = digestHooks(about.Hooks, d)
	if err != nil {
		return nil, fmt.Errorf("a hook of a chart: %w", err)
	}
	for _, m := range p.Manifests {
		f.Manifests = append(f.Manifests, newManifest(m))
	}
	generatedNames := 0
	for _, o := range p.Objects {
		bound, err := digestObject(o, d)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", o.Ref, err)
		}
		if plan.HasGeneratedName(o.Desired) {
			generatedNames++
			bound.Name = plan.GeneratedValue
			bound.Ordinal = generatedNames
		}
		f.Objects = append(f.Objects, bound)
		f.leftToCluster[bound.ref()] = o.Diff.LeftToCluster
	}
	return f, nil
}

// withoutDryRuns returns a plan that shows new objects as they are sent. Their dry-run is optional, and
// the server respells and drops values, so two reports of the same plan would differ.
func withoutDryRuns(p *plan.Plan) *plan.Plan {
	out := *p
	out.Objects = slice.Map(p.Objects, func(o *plan.Object) *plan.Object {
		if o.Diff.Requested == nil || o.Diff.Before != nil {
			return o
		}
		sent := *o
		sent.Diff.After = o.Diff.Requested
		return &sent
	})
	return &out
}

// NewCluster returns the cluster of a plan. uid may be empty.
func NewCluster(p *plan.Plan, uid string) Cluster {
	return Cluster{UID: uid, Server: p.Context.Server, Context: p.Context.Context}
}

func newManifest(m plan.Manifest) Manifest {
	out := Manifest{Name: m.Name, Repair: m.Repair.Reason}
	for _, key := range m.Gone {
		out.Gone = append(out.Gone, key.String())
	}
	slices.Sort(out.Gone)
	return out
}

// digestHooks returns one digest of all hooks; empty without hooks.
func digestHooks(hooks []Hook, d Digester) (string, error) {
	if len(hooks) == 0 {
		return "", nil
	}
	var parts []any
	for _, h := range hooks {
		input, err := d.listInputs(&plan.Object{Desired: h.Object})
		if err != nil {
			return "", err
		}
		// Without a kind it would be hashed like a part of a Secret.
		parts = append(append(parts, map[string]any{"apiVersion": "v1", "kind": "Hook", "when": h.When}), input...)
	}
	return d.digest(parts...)
}

// listInputs returns the values that identify a desired object. Instead of generated values they have
// the object's sample and, if the digest has a key, the inputs of its chart.
func (d Digester) listInputs(o *plan.Object) ([]any, error) {
	g := o.Desired.Generated
	switch {
	case g == nil:
		return []any{o.Desired.Body}, nil
	case len(d.Key) > 0:
		return []any{o.WithoutGenerated(o.Desired.Body), g.Sample, g.Inputs}, nil
	case g.IsSampleSecret || d.hasSecrets(o.Desired.Body):
		return nil, ErrNoKey
	default:
		return []any{o.WithoutGenerated(o.Desired.Body), g.Sample}, nil
	}
}

// digestObject computes the digests of one object.
func digestObject(o *plan.Object, d Digester) (Object, error) {
	out := Object{
		Manifest:     o.Manifest,
		Group:        o.Ref.Group,
		Kind:         o.Ref.Kind,
		Namespace:    o.Ref.Namespace,
		Name:         o.Ref.Name,
		Op:           o.Op,
		HasGenerated: o.Desired.Generated != nil,
	}
	var err error
	if o.Desired.Body != nil {
		var input []any
		input, err = d.listInputs(o)
		if err != nil {
			return out, err
		}
		out.Input, err = d.digest(input...)
		if err != nil {
			return out, err
		}
	}
	if o.Op == plan.OpNone {
		return out, nil
	}
	out.Effect, err = digestChange(o, o.FullChange(), d)
	if err != nil {
		return out, err
	}
	if len(o.Diff.LeftToCluster) == 0 {
		return out, nil
	}
	fixed, err := digestChange(o, o.Change(), d)
	out.Fixed = &fixed
	return out, err
}

// digestChange returns the digests of the live object and of the request. Saved plans have these
// digests, so other values or another order make those plans out of date.
func digestChange(o *plan.Object, c plan.Change, d Digester) (Effect, error) {
	var out Effect
	var err error
	if o.Live != nil {
		// The uid stands for everything that isn't compared. A recreated object has another one.
		out.Seen, err = d.digest(string(o.UID), withKind(c.Before, o), c.Differences)
		if err != nil {
			return out, err
		}
	}
	if c.Op.Writes() {
		intent := []any{string(c.Op), c.Force, c.TakesOver, withKind(o.WithoutGenerated(c.Send), o), withKind(c.Status, o)}
		if len(c.Removed) > 0 {
			intent = append(intent, c.Removed)
		}
		out.Intent, err = d.digest(intent...)
	}
	return out, err
}

// withKind adds the kind to a part of an object, since the kind decides which values are secret.
func withKind(body map[string]any, o *plan.Object) map[string]any {
	if body == nil {
		return nil
	}
	out := make(map[string]any, len(body)+2)
	for key, value := range body {
		out[key] = value
	}
	out["kind"] = o.Ref.Kind
	out["apiVersion"] = o.Key.Version
	if o.Ref.Group != "" {
		out["apiVersion"] = o.Ref.Group + "/" + o.Key.Version
	}
	return out
}
