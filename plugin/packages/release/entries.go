package release

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// listedObject is an object that a revision lists.
type listedObject struct {
	state.Entry
	// protected is the reason why the object isn't deleted with the release, or "".
	protected string
}

// entries returns the objects that the revisions list. Only the deployed revision is sure
// to show what was last applied. Later ones may have failed before they reached an object.
func (s *Service) entries(ctx context.Context, id identity, revisions []*Revision) ([]listedObject, []string, error) {
	found := map[object.Ref]listedObject{}
	var order []object.Ref
	var warnings []string
	for _, r := range revisions {
		if r.Unread != "" {
			warnings = append(warnings, fmt.Sprintf("revision %d can't be read completely, so its unreadable objects stay in the cluster: %s",
				r.Number, strings.TrimSuffix(r.Unread, "; ")))
		}
		for _, o := range r.Objects {
			o, err := s.withNamespace(ctx, id, o)
			if err != nil {
				return nil, nil, err
			}
			withHelmMarks(o.Body, id)
			e, warning := newKnownEntry(id, o, r.Deployed())
			if warning != "" {
				warnings = append(warnings, warning)
				continue
			}
			before, twice := found[o.Ref()]
			if !twice {
				order = append(order, o.Ref())
				e.Order = len(order)
			} else {
				e.Order = before.Order
				same, err := (mask.Hasher{}).Matches(o.Body, before.ContentHash)
				if err == nil && same {
					continue // a later revision has the same content
				}
			}
			found[o.Ref()] = e
		}
	}
	out := make([]listedObject, 0, len(order))
	for _, ref := range order {
		out = append(out, found[ref])
	}
	return out, warnings, nil
}

// newKnownEntry converts an object of a revision. It returns a warning instead if the object's
// annotations are invalid, and the object is left alone.
func newKnownEntry(id identity, o object.Object, confirmed bool) (listedObject, string) {
	rules, err := nelm.Read(o)
	if err != nil {
		return listedObject{}, fmt.Sprintf("an object of an earlier revision is left alone, because its annotations are invalid: %v", err)
	}
	e := listedObject{Entry: state.Entry{Key: state.KeyOf(id.name, o)}, protected: rules.Protected()}
	if confirmed {
		if hash, err := object.Hash(o.Body); err == nil {
			e.ContentHash = hash
			e.Body = object.FoldStringData(o.Body)
		}
	}
	return e, ""
}

// entriesFor returns the entries that a plan needs: those of desired objects, and those of
// objects to delete. elsewhere are the objects of other stages.
func entriesFor(all []listedObject, desired, elsewhere map[object.Ref]bool) []state.Entry {
	var out []state.Entry
	for _, e := range all {
		ref := e.Key.Ref()
		if desired[ref] || (e.protected == "" && !elsewhere[ref]) {
			out = append(out, e.Entry)
		}
	}
	return out
}

// listAbandoned returns the protected objects that the templates no longer have, for any action.
func (a arranged) listAbandoned(all []listedObject, elsewhere map[object.Ref]bool) []listedObject {
	return slice.Filter(all, func(e listedObject) bool {
		ref := e.Key.Ref()
		hasRef := func(p part) bool { return p.object.Ref() == ref }
		return e.protected != "" && !elsewhere[ref] && !slices.ContainsFunc(a.parts, hasRef)
	})
}

// entry is an object in the record of a plan.
type entry = state.Entry
