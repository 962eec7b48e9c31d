package offline

import (
	"bytes"
	"cmp"
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Load creates a cluster from a file, for the hooks of a set. The file is YAML or JSON, and has
// one of two formats:
//
//   - Objects, as for kubectl. If namespace isn't empty, objects without a namespace are put
//     there.
//   - Snapshots, as "packages snapshots" prints them. Each hook has bindings, and each binding
//     has {snapshot: [{object, filterResult}]} or only the list. If an entry has an object but
//     no filterResult, Load runs the filter.
//
// An empty file creates a cluster without objects.
func Load(ctx context.Context, set *hook.Set, data []byte, file, namespace string) (*Cluster, error) {
	r := &recording{
		Reader: yamlio.Reader{File: file, Dialect: yamlio.Data},
		set:    set,
		all:    map[string]map[string]snapshot.Snapshot{},
	}
	// Unlike an object, a recording has neither apiVersion nor kind.
	root := r.Document(data)
	isPlainMapping := root != nil &&
		root.Kind == yamlio.MappingNode &&
		yamlio.IsNull(r.Lookup(root, "apiVersion")) &&
		yamlio.IsNull(r.Lookup(root, "kind"))
	if isPlainMapping {
		return r.load(ctx, root)
	}
	loaded, err := yamlio.Load(bytes.NewReader(data), file)
	if err != nil {
		return nil, err
	}
	bodies := make([]map[string]any, len(loaded.Objects))
	for i, o := range loaded.Objects {
		bodies[i] = inNamespace(o.Body, namespace)
	}
	return New(set, bodies), nil
}

func inNamespace(body map[string]any, namespace string) map[string]any {
	metadata, _ := body["metadata"].(map[string]any)
	if namespace == "" || metadata["namespace"] != nil || isNamed(body, "Namespace") {
		return body
	}
	copied := object.Object{Body: body}.DeepCopy().Body
	if metadata, ok := copied["metadata"].(map[string]any); ok {
		metadata["namespace"] = namespace
	}
	return copied
}

// recording parses recorded snapshots.
type recording struct {
	yamlio.Reader
	set *hook.Set
	all map[string]map[string]snapshot.Snapshot
}

func (r *recording) load(ctx context.Context, root *yamlio.Node) (*Cluster, error) {
	r.Entries(root, "", func(key, value *yamlio.Node, id string) {
		h := cmp.Or(r.set.Find(id), r.set.FindReady(hook.TranslateDeckhouseID(id)))
		if h == nil {
			r.Found(key, id, "the package has no such hook; it has %s", wording.ListOrNone(ids(r.set)))
		} else if !yamlio.IsNull(value) {
			r.hook(ctx, h, value)
		}
	})
	if err := r.Err(); err != nil {
		return nil, err
	}
	c := New(r.set, nil)
	c.recorded = r.all
	return c, nil
}

func (r *recording) hook(ctx context.Context, h *hook.Hook, value *yamlio.Node) {
	r.all[h.ID] = map[string]snapshot.Snapshot{}
	r.Entries(value, h.ID, func(key, entries *yamlio.Node, _ string) {
		at := h.ID + " " + key.Value
		k := h.Config.FindKubernetes(key.Value)
		if k == nil {
			r.Found(key, at, "the hook has no such binding; it has %s", wording.ListOrNone(h.Config.SnapshotNames()))
			return
		}
		taken := snapshot.Snapshot{}
		r.List(cmp.Or(r.Lookup(entries, "snapshot"), entries), at, func(value *yamlio.Node, at string) {
			taken = append(taken, r.entry(ctx, k, value, at))
		})
		r.all[h.ID][key.Value] = taken
	})
}

func (r *recording) entry(ctx context.Context, k *binding.Kubernetes, value *yamlio.Node, at string) snapshot.Entry {
	var e snapshot.Entry
	r.Mapping(value, at, []yamlio.Field{
		{Key: "object", Read: func(v *yamlio.Node, at string) {
			e.Object = r.Map(v, at)
			e.Ref = object.RefOf(e.Object)
		}},
		{Key: "filterResult", Null: true, Read: func(v *yamlio.Node, at string) {
			e.Result = r.Value(v, at)
			e.Filtered = true
		}},
	}...)
	if k.Filter != nil && !e.Filtered && e.Object != nil {
		result, err := k.Filter.Apply(ctx, e.Object)
		if err != nil {
			r.Found(value, at, "%v", err)
		}
		e.Result = result
		e.Filtered = true
	}
	if !k.KeepFullObjects {
		e.Object = nil
	}
	return e
}

func ids(set *hook.Set) []string {
	all := make([]string, len(set.Hooks))
	for i, h := range set.Hooks {
		all[i] = h.ID
	}
	return all
}
