package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// Tool is a tool whose objects can be adopted.
type Tool string

// The supported tools.
const (
	Kapp     Tool = "kapp"
	Helm     Tool = "helm"
	ApplySet Tool = "applyset"
	Kubectl  Tool = "kubectl"
)

// Adoption selects the objects of another tool that a record takes over.
type Adoption struct {
	Manifest string
	Tool     Tool
	// Name is the kapp app, the Helm release or the ID of the ApplySet.
	Name string
	// Selector selects objects of kubectl by their labels.
	Selector string
}

// source returns the tool and the name, for messages.
func (a Adoption) source() string { return strings.TrimSpace(string(a.Tool) + " " + a.Name) }

// PlanAdoption plans to record the objects of another tool and to take over their fields. The run
// changes no values.
func PlanAdoption(ctx context.Context, loader *input.Loader, o Options, a Adoption) (*Run, error) {
	plan := func(ctx context.Context, r *Run) (*Planned, error) { return r.planAdoption(ctx, a) }
	return Run{options: o, loader: loader, plan: plan}.start(ctx)
}

// planAdoption plans a run in which the desired objects equal the live ones.
func (r *Run) planAdoption(ctx context.Context, a Adoption) (*Planned, error) {
	source := r.options.Source
	source.Manifests = []string{a.Manifest}
	l, err := r.loader.LoadForState(source)
	if err != nil {
		return nil, err
	}
	p, err := newPrepared(ctx, r.loader, l, r.options)
	if err != nil {
		return nil, err
	}
	a.Manifest = l.Source.Manifests[0]
	p.loaded = l.Source.WithoutFiles() // the file only selects and guards the cluster
	key, err := p.store.HashKey(ctx, false)
	if err != nil && !errors.Is(err, state.ErrNoHashKey) {
		return nil, err
	}
	p.hasher = state.NewHasher(key, err)
	q := p.lookup.NewRequest(target.Build, a.Manifest)
	// A manifest may collect objects from several namespaces. But releases of its own name are installations.
	q.Built = &target.Built{FollowsNamespace: a.Name == a.Manifest}
	if err := p.findTarget(ctx, q); err != nil {
		return nil, err
	}
	rec, err := p.lookup.Place(ctx, p.records[a.Manifest])
	if err != nil {
		return nil, err
	}
	namespace := q.ContextNamespace // the other tool knows nothing about the record
	objects, err := p.objectsToAdopt(ctx, a, namespace)
	if err != nil {
		return nil, err
	}
	p.addRecorded(rec.Without(otherEntries(rec, objects)), planner.Input{
		Objects:          objects,
		DefaultNamespace: cmp.Or(rec.DefaultNamespace, chooseAdoptionNamespace(objects, namespace)),
	})
	if a.Tool == Helm {
		p.takeovers = []releases.Takeover{{Key: helm.Key{Name: a.Name, Namespace: namespace}, Manifest: a.Manifest}}
		p.remarks.AddNote("Helm will no longer list release %s in namespace %s", a.Name, namespace)
	}
	policy := r.options.Plan
	policy.Refresh = true
	policy.OnlyAdopts = true
	return p.plan(ctx, policy)
}

// chooseAdoptionNamespace returns the default namespace for the record of an adoption. Without one, files
// that name no namespace would move the objects to the namespace of the context. It prefers the
// namespace of the run, and is empty if the objects are in several others.
func chooseAdoptionNamespace(objects []object.Object, ofRun string) string {
	used := collectNamespaces(objects)
	switch {
	case used.Has(ofRun):
		return ofRun
	case used.Len() == 1:
		return used.UnsortedList()[0]
	}
	return ""
}

// otherEntries returns the recorded objects that aren't adopted. A plan would mistake them for
// objects that were removed from the files.
func otherEntries(rec *state.Record, adopted []object.Object) map[object.Ref]bool {
	others := map[object.Ref]bool{}
	for _, e := range rec.Entries {
		others[e.Key.Ref()] = true
	}
	for _, o := range adopted {
		delete(others, o.Ref())
	}
	return others
}

// objectsToAdopt reads the objects of the tool in the form in which they can be applied.
func (p *Prepared) objectsToAdopt(ctx context.Context, a Adoption, namespace string) ([]object.Object, error) {
	client := p.client
	keys, err := findAdoptable(ctx, p.loader, client, a, namespace)
	if err != nil {
		return nil, err
	}
	if len(keys) == 0 {
		where := "" // other tools are searched in all namespaces
		if a.Tool == Kubectl {
			where = " in namespace " + namespace + ": use -n for another namespace, or check -l"
		}
		return nil, fmt.Errorf("--from %s: no objects found%s", a.source(), where)
	}
	entries := make([]state.Entry, 0, len(keys))
	for _, k := range keys {
		entries = append(entries, state.Entry{Key: k})
	}
	live, err := inventory.Live(ctx, client, entries)
	if err != nil {
		return nil, err
	}
	adoptables := takeover.Adoptables{Reader: client}
	var out []object.Object
	for _, k := range keys {
		found := live[k]
		switch {
		case found.Err != nil:
			return nil, fmt.Errorf("read %s: %w", k.Ref(), found.Err)
		case found.Object == nil:
			p.remarks.AddWarning("%s is missing and won't be recorded", k.Ref())
			continue
		}
		body, err := adoptables.AppliedFields(ctx, found.Mapping, found.Object)
		if err != nil {
			return nil, err
		}
		out = append(out, object.Object{Body: body, Origin: object.Origin{File: a.source()}})
	}
	return out, nil
}

// findAdoptable finds the objects of the tool.
func findAdoptable(
	ctx context.Context, loader *input.Loader, client *cluster.Client, a Adoption, namespace string,
) ([]state.Key, error) {
	var s inventory.Search
	var err error
	switch a.Tool {
	case Helm:
		return findHelmObjects(ctx, client, namespace, a)
	case Kapp:
		s, err = inventory.KappApp(ctx, client, namespace, a.Name)
	case ApplySet:
		s, err = inventory.ApplySet(a.Name)
	case Kubectl:
		s, err = inventory.Kubectl(namespace, a.Selector)
	}
	if err != nil {
		return nil, err
	}
	s.Manifest = a.Manifest
	return records.Search(ctx, loader, client, s)
}

func findHelmObjects(ctx context.Context, client *cluster.Client, namespace string, a Adoption) ([]state.Key, error) {
	release, err := storage.Read(ctx, client, helm.Key{Name: a.Name, Namespace: namespace})
	if err != nil {
		return nil, fmt.Errorf("read the Helm release %s in namespace %s: %w", a.Name, namespace, err)
	}
	keys, err := inventory.OfRelease(ctx, client, a.Manifest, namespace, release.Objects)
	if errors.Is(err, inventory.ErrNoRelease) {
		err = fmt.Errorf("%w: use -n for another namespace", err)
	}
	if err != nil {
		return nil, fmt.Errorf("find the Helm release %s in namespace %s: %w", a.Name, namespace, err)
	}
	return keys, nil
}
