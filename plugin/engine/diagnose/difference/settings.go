package difference

import (
	"context"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// IsSetting reports whether a link leads to a ConfigMap or a Secret whose content a Pod reads.
func IsSetting(l links.Link) bool {
	return l.IsSetting() && !kinds.IsInjected(l.Target)
}

// compareSettings returns the changed keys of the ConfigMaps and Secrets that the workload reads.
func (s *search) compareSettings(ctx context.Context, b baseline) (items []item) {
	uses := slice.Filter(links.Find(s.ref, s.workload.Object), IsSetting)
	for _, ref := range links.ListTargets(s.ref, s.workload.Object, IsSetting) {
		live, err := s.Pods.Get(ctx, ref)
		if err != nil {
			s.noteUnread(ref.Brief(), err)
			continue
		}
		for _, it := range slices.Concat(s.listReleasedKeys(b, ref), s.listEditedKeys(b, ref, live), s.listRestoredKeys(b, ref, live)) {
			readsKey := func(l links.Link) bool {
				return l.Target == ref && (len(l.Keys) == 0 || slices.Contains(l.Keys, it.Keys[0]))
			}
			switch {
			case !slices.ContainsFunc(uses, readsKey):
			case it.isRestored:
				s.restored = append(s.restored, it)
			default:
				items = addKey(items, it)
			}
		}
	}
	return items
}

// addKey joins the keys of one object that have the same author and action.
func addKey(items []item, it item) []item {
	for i, other := range items {
		isSameWrite := other.Action == it.Action && other.Author == it.Author && other.Revision == it.Revision
		if isSameWrite && other.Kind == it.Kind && other.Name == it.Name {
			items[i].Keys = append(other.Keys, it.Keys...)
			items[i].terms = append(other.terms, it.terms...)
			return items
		}
	}
	return append(items, it)
}

func newKeyItem(ref object.Ref, key, action string) item {
	return item{Difference: facts.Difference{Type: facts.InSetting, Action: action, Kind: ref.Kind, Name: ref.Name, Keys: []string{key}}}
}

// listReleasedKeys also compares an object that has a generated name with its predecessor.
func (s *search) listReleasedKeys(b baseline, ref object.Ref) (items []item) {
	read := oncePerRevision(func(r revision) *setting { return s.newSetting(r.body(s.findPredecessor(r, ref))) })
	isRenamed := s.findPredecessor(b.ready, ref) != ref && read(b.ready).exists && read(s.Past.current()).exists
	if !isRenamed && !s.hasComparableChange(b, ref) {
		return nil
	}
	before := read(b.ready)
	after := read(s.Past.current())
	for _, key := range fields.Keys(before.data, after.data) {
		if !object.Equal(before.data[key], after.data[key]) {
			it := newKeyItem(ref, key, nameAction(before.data[key], after.data[key]))
			it.terms = listValueTerms(before, after, key)
			items = append(items, s.Past.attribute(it, func(r revision) any { return read(r).data[key] }))
		}
	}
	return items
}

// findPredecessor returns the object that the workload has read in place of ref in a revision.
func (s *search) findPredecessor(r revision, ref object.Ref) object.Ref {
	targets := links.ListTargets(s.ref, r.body(s.ref), IsSetting)
	i := slices.IndexFunc(targets, func(other object.Ref) bool { return history.FindFamily(other) == history.FindFamily(ref) })
	if i < 0 || slices.Contains(targets, ref) {
		return ref
	}
	return targets[i]
}

// listEditedKeys returns the keys that were written outside of the record's releases. live is nil if it doesn't exist.
func (s *search) listEditedKeys(b baseline, ref object.Ref, live map[string]any) (items []item) {
	current := s.Past.current()
	applied := s.newSetting(current.body(ref))
	written := s.newSetting(live)
	owners := s.readAuthors(live)
	mayBeRecorded := current.has(ref) || s.Past.err != nil
	for _, key := range fields.Keys(applied.data, written.data) {
		it := newKeyItem(ref, key, nameAction(applied.data[key], written.data[key]))
		found := slices.Concat(owners.find(fields.Path([]string{"data", key})), owners.find(fields.Path([]string{"binaryData", key})))
		switch {
		case it.Action == facts.Removed && current.IsGood():
			items = append(items, it)
		case len(found) == 0, found[0].time.Before(b.since):
		case mayBeRecorded && slices.ContainsFunc(found, s.isDeployer):
		case applied.exists:
			it.isRestored = object.Equal(applied.data[key], written.data[key])
			it.terms = listValueTerms(applied, written, key)
			items = append(items, it.withAuthor(found[0]))
		case found[0].time.After(b.since):
			it.Action = facts.Written
			items = append(items, it.withAuthor(found[0]))
		}
	}
	return items
}

// listRestoredKeys returns the keys that a run has returned to their state in the baseline, or has rolled back.
func (s *search) listRestoredKeys(b baseline, ref object.Ref, live map[string]any) (items []item) {
	if s.Past.current().body(ref) == nil {
		return nil
	}
	data := map[int]map[string]any{}
	keys := sets.New[string]()
	for _, r := range s.Past.revisions {
		data[r.Number] = readData(r.body(ref))
		maps.Copy(keys, sets.KeySet(data[r.Number]))
	}
	var owners authors // they only tell the time of an undo
	if s.Past.endsWithUndo {
		owners = s.readAuthors(live)
	}
	for _, key := range sets.List(keys) {
		read := func(r revision) any { return data[r.Number][key] }
		changed := s.Past.at(s.Past.findChange(read))
		isAsInBaseline := b.ready.has(ref) && b.ready.Number < changed.Number && object.Equal(read(b.ready), read(changed))
		it := s.Past.attribute(newKeyItem(ref, key, facts.Written), read)
		it.isRestored = isAsInBaseline || changed.RollbackTo > 0
		deployers := slice.Filter(owners.find(fields.Path([]string{"data", key})), s.isDeployer)
		if len(deployers) > 0 {
			it.isRestored = true
			it.Time = deployers[0].time
		}
		if it.isRestored {
			items = append(items, it)
		}
	}
	return items
}

// setting is one version of a ConfigMap or a Secret, by key.
type setting struct {
	exists bool
	data   map[string]any
	// maskData masks all keys on its first call.
	maskData func() map[string]any
}

// newSetting accepts a nil body.
func (s *search) newSetting(body map[string]any) *setting {
	maskData := func() map[string]any { return fields.MapAt(s.Masker.Object(body), "data") }
	return &setting{exists: body != nil, data: readData(body), maskData: sync.OnceValue(maskData)}
}

// listValueTerms returns the changed words of a key. They only order the items, and are never shown.
func listValueTerms(before, after *setting, key string) []string {
	return splitTerms(formatValue(before.maskData()[key]), formatValue(after.maskData()[key]))
}

func readData(body map[string]any) map[string]any {
	data := map[string]any{}
	for _, field := range []string{"data", "binaryData", "stringData"} {
		maps.Copy(data, fields.MapAt(body, field))
	}
	return data
}
