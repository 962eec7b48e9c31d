package difference

import (
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// These are the annotations of kubectl rollout restart and of --restart-stale. They replace the Pods, and change nothing in them.
const (
	restartPath  = `annotations["kubectl.kubernetes.io/restartedAt"]`
	restartsPath = `annotations["` + plan.RestartsAnnotation + `"]`
)

var errOnlyHash = errors.New("a revision has only its hash")

// compareReleases returns the fields that releases have changed since the baseline, unless the live template lacks the change.
func (s *search) compareReleases(b baseline) (items []item) {
	if !s.hasComparableChange(b, s.ref) {
		return nil
	}
	before := kinds.Template(s.ref, b.ready.body(s.ref))
	after := kinds.Template(s.ref, s.Past.current().body(s.ref))
	normal, _ := normalize(before)
	var live fields.Tree[change]
	for _, c := range compareTemplates(normal, kinds.Template(s.ref, s.workload.Object)) {
		live.Add(c.path, c)
	}
	readBody := oncePerRevision(func(r revision) map[string]any { return r.body(s.ref) })
	masked := s.maskSides(before, after)
	for _, c := range compareTemplates(before, after) {
		if live.AnyRelated(c.path, func(change) bool { return true }) {
			read := func(r revision) any { return s.finder.Lookup(readBody(r), s.inWorkload(c.path)).V }
			items = append(items, s.Past.attribute(s.describe(c, masked, true), read))
		}
	}
	return items
}

// hasComparableChange reports whether a release has changed an object since the baseline, and both bodies are known.
func (s *search) hasComparableChange(b baseline, ref object.Ref) bool {
	current := s.Past.current()
	if !b.ready.has(ref) || !current.has(ref) || b.ready.entries[ref].ContentHash == current.entries[ref].ContentHash {
		return false
	}
	if b.ready.body(ref) == nil || current.body(ref) == nil {
		s.noteUnread(ref.Brief(), errOnlyHash)
		return false
	}
	return true
}

// listEdits returns the fields of the live template that differ from the last release. The server's defaults have no
// author, or that of the release.
func (s *search) listEdits() (items []item) {
	released := kinds.Template(s.ref, s.Past.current().body(s.ref))
	if released == nil {
		return nil
	}
	applied, isNormal := normalize(released)
	live := kinds.Template(s.ref, s.workload.Object)
	masked := s.maskSides(applied, live)
	owners := s.readAuthors(s.workload.Object)
	// Another run may not have written the object.
	showsRemovals := isNormal && s.Past.current().IsGood()
	for _, c := range compareTemplates(applied, live) {
		found := owners.find(s.inWorkload(c.path))
		switch {
		case hasField(c.path, "serviceAccount"): // the server copies serviceAccountName
		case c.after == nil && showsRemovals && !mask.IsKeyed(nameField(c.path)):
			it := s.describe(c, masked, true)
			it.isByHand = true
			items = append(items, it)
		case len(found) > 0 && !slices.ContainsFunc(found, s.isDeployer):
			items = append(items, s.describeEdit(c, masked, found[0]))
		}
	}
	return items
}
