package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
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

// addAdopted adds the live objects of the other tool to the input of a plan. For Helm, it returns the takeover of the
// release.
func addAdopted(ctx context.Context, set *manifestSet, a Adoption) ([]releases.Takeover, error) {
	key, err := set.conn.store.HashKey(ctx, false)
	if err != nil && !errors.Is(err, state.ErrNoHashKey) {
		return nil, err
	}
	set.hasher = state.NewHasher(key, err)
	set.conn.followTypedNamespace(ctx, targeting.Build, []string{a.Manifest})
	q := set.conn.lookup.NewRequest(targeting.Build, a.Manifest)
	// A manifest may collect objects from several namespaces. But releases of its own name are installations.
	q.Built = &targeting.Built{FollowsNamespace: a.Name == a.Manifest}
	if err := set.findTarget(ctx, q); err != nil {
		return nil, err
	}
	rec, err := set.conn.lookup.Place(ctx, set.records[a.Manifest])
	if err != nil {
		return nil, err
	}
	namespace := q.ContextNamespace // the other tool knows nothing about the record
	if t := set.conn.targets[a.Manifest]; t.IsInstallation && q.Qualifier != nil {
		namespace = t.Namespace
	}
	objects, err := set.objectsToAdopt(ctx, a, namespace)
	if err != nil {
		return nil, err
	}
	set.addInput(planner.Input{
		Manifest:         rec.Manifest,
		Record:           rec.Without(otherEntries(rec, objects)),
		Objects:          objects,
		DefaultNamespace: cmp.Or(rec.DefaultNamespace, chooseAdoptionNamespace(objects, namespace)),
	}, nil)
	if a.Tool != Helm {
		return nil, nil
	}
	set.remarks.Add(plan.Note(plan.TypeHelmRelease, "Helm will no longer list release %s in namespace %s", a.Name, namespace))
	return []releases.Takeover{{Key: helm.Key{Name: a.Name, Namespace: namespace}, Manifest: a.Manifest}}, nil
}

// chooseAdoptionNamespace returns the default namespace for the record of an adoption. Without one, files
// that name no namespace would move the objects to the namespace of the context. It prefers the
// namespace of the run, and is empty if the objects are in several others.
func chooseAdoptionNamespace(objects []object.Object, ofRun string) string {
	used := object.CollectNamespaces(objects)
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
func (set *manifestSet) objectsToAdopt(ctx context.Context, a Adoption, namespace string) ([]object.Object, error) {
	client := set.conn.client
	keys, err := findAdoptable(ctx, set.conn.loader, client, a, namespace)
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
			set.remarks.Add(plan.Caution(plan.TypeOwnership, "%s is missing and won't be recorded", k.Ref()).About(k.Ref()))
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
