package difference

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// author is a field manager, with the positions of its fields in a live object.
type author struct {
	name     string
	time     time.Time
	isByHand bool
	owned    *fields.Tree[object.Path]
}

// authors knows who has written the fields of a live object.
type authors struct {
	body   map[string]any
	finder *fields.Finder
	// all start with the newest.
	all []author
}

func (s *search) readAuthors(body map[string]any) authors {
	owners, err := compare.Owners(body)
	s.noteUnread("the field managers of "+object.RefOf(body).Brief(), err)
	found := authors{body: body, finder: &s.finder}
	for _, o := range owners {
		a := author{
			name:     o.Author.Manager,
			time:     ptr.Deref(o.Author.Time, time.Time{}),
			isByHand: s.Rules.IsByHand(o.Author.Manager, o.Author.Operation),
			owned:    &fields.Tree[object.Path]{},
		}
		o.Fields.Leaves().Iterate(func(path fieldpath.Path) {
			if located := s.finder.Locate(body, path); len(located) == len(path) {
				a.owned.Add(fields.Path(located), located)
			}
		})
		found.all = append(found.all, a)
	}
	slices.SortStableFunc(found.all, func(a, b author) int { return b.time.Compare(a.time) })
	return found
}

// find returns the owners of a field, the newest first.
func (a authors) find(path fieldpath.Path) []author {
	wanted := a.finder.Locate(a.body, path)
	if len(wanted) < len(path) {
		return nil
	}
	return slice.Filter(a.all, func(one author) bool { return one.owns(wanted) })
}

// owns reports whether the author has a field, a part of it, or an atomic field around it.
func (a author) owns(path object.Path) bool {
	return a.owned.AnyRelated(fields.Path(path), func(owned object.Path) bool {
		// The owner of an empty mapping has the same entry as the owner of an atomic one.
		return len(owned) >= len(path) || !slices.Contains([]string{"resources", "securityContext"}, owned[len(owned)-1])
	})
}

// findDeployers also recognises a program that embeds Helm. Its manager has another name, and has created the container.
func (s *search) findDeployers() sets.Set[string] {
	deployers := sets.New(s.FieldManager)
	for _, a := range s.readAuthors(s.workload.Object).find(s.inWorkload(fieldpath.MakePathOrDie("spec", "containers", 0, "name"))) {
		if !a.isByHand {
			deployers.Insert(a.name)
		}
	}
	return deployers
}

// inWorkload completes a path in the template.
func (s *search) inWorkload(path fieldpath.Path) fieldpath.Path {
	return slices.Concat(fields.Path(kinds.TemplatePath(s.ref)), path)
}

func (s *search) isDeployer(a author) bool { return s.deployers.Has(a.name) }

func (it item) withAuthor(a author) item {
	it.Author = a.name
	it.Time = a.time
	it.isByHand = a.isByHand
	return it
}
