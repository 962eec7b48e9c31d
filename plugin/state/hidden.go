package state

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// AnnotationHiddenValues lists the entries with hidden values, as short hashes of their state keys.
// It tells a user who may not read the bodies which live objects must not be shown. It is only
// complete if Run.ListsHidden is set, since writers of formats 1 and 2 have kept it without an update.
const AnnotationHiddenValues = "tazuna.pepabo.com/hidden-values"

// Secrecy is what a run knows about the hidden values of an entry.
type Secrecy int

const (
	// HiddenKnown means that Entry.Hidden is complete.
	HiddenKnown Secrecy = iota
	// HiddenUnread means that the entry has hidden values, but their paths can't be read.
	HiddenUnread
	// HiddenUnknown means that the record doesn't tell whether the entry has hidden values.
	HiddenUnknown
	// HiddenPending means that a killed run may have written hidden values in other places.
	HiddenPending
)

// pendingMark precedes the entries with HiddenPending in AnnotationHiddenValues.
const pendingMark = "+"

// HiddenPaths returns the rules that select the values of Hidden in any version of the object.
func (e Entry) HiddenPaths() []mask.Rule {
	if len(e.Hidden) == 0 {
		return nil // the common case, which needs no body
	}
	return mask.HidePaths(e.Key.Ref(), mask.AnchorPaths(e.LastApplied(), e.Hidden))
}

// MaskRules returns the rules for showing the live object of an entry.
func (e Entry) MaskRules() []mask.Rule {
	if e.Secrecy == HiddenUnread || e.Secrecy == HiddenPending {
		return mask.HideValues(e.Key.Ref())
	}
	paths := e.listMasked()
	if len(paths) == 0 {
		return nil
	}
	return mask.HidePaths(e.Key.Ref(), mask.AnchorPaths(e.LastApplied(), paths))
}

// listMasked returns those of Hidden that a masker only finds with the record.
func (e Entry) listMasked() []object.Path { return e.Outlines.Evident().Exclude(e.Hidden) }

// WithoutEvident returns the entry without the hidden paths that any masker finds by itself.
func (e Entry) WithoutEvident() Entry {
	e.Hidden = e.listMasked()
	return e
}

// HidesLike reports whether the entry hides the same values of a body as h.
func (e Entry) HidesLike(body map[string]any, h mask.Hasher) bool {
	if !slices.EqualFunc(e.Hidden, h.Hidden(body), slices.Equal) {
		return false
	}
	readable := slice.Reject(e.Outlines, func(o mask.Outline) bool { return o.Text == mask.Hidden })
	return len(readable) == 0 || len(h.Outlines(body).Exclude(readable.Paths())) == 0
}

// Reveals reports whether the entry has plain text of a body in a place that the rules or secret sources of h hide.
func (e Entry) Reveals(body map[string]any, h mask.Hasher) bool {
	readable := slice.Reject(e.Outlines, func(o mask.Outline) bool { return o.Text == mask.Hidden })
	return !containsPaths(readable.Exclude(e.Hidden), h.WithoutPasswords().Hidden(body))
}

// hasWithOtherPasswords reports whether the entry has a body, and only the password rule has judged it in another way.
func (e Entry) hasWithOtherPasswords(body map[string]any, h mask.Hasher) bool {
	if len(e.Hidden) == 0 || !h.MatchesAt(body, e.ContentHash, e.Hidden) {
		return false
	}
	return containsPaths(h.Hidden(body), e.Outlines.Exclude(e.Hidden))
}

func containsPaths(all, wanted []object.Path) bool {
	return !slices.ContainsFunc(wanted, func(p object.Path) bool {
		return !slices.ContainsFunc(all, func(other object.Path) bool { return slices.Equal(p, other) })
	})
}

// Unfold returns the last-applied object for comparing and showing, see [mask.Outlines.Unfold].
func (e Entry) Unfold() map[string]any { return e.Outlines.Unfold(e.LastApplied()) }

// ListHashes returns the hashes of the values that a rollback to the entry needs.
func (e Entry) ListHashes() []string { return e.Outlines.ListHashes(e.LastApplied()) }

// FindOriginals returns the values of another version of the object that may have one of ListHashes. body may be nil.
func (e Entry) FindOriginals(body map[string]any, h mask.Hasher) mask.Originals {
	return h.FindOriginals(body, e.HiddenPaths(), e.Outlines)
}

// FindInSecrets returns the names of the Secrets among entries, and the copies of their values in the other entries and
// in further bodies.
func FindInSecrets(entries []Entry, h mask.Hasher, further ...map[string]any) *mask.Secrets {
	bodies := slices.Clone(further)
	for _, e := range entries {
		bodies = append(bodies, e.LastApplied())
	}
	return h.FindInRecord(bodies)
}

// markSecrecy sets Secrecy of the entries whose details weren't read.
func (r *Record) markSecrecy(annotation string) {
	listed := map[string]bool{}
	for mark := range strings.FieldsSeq(annotation) {
		listed[mark] = true
	}
	// The original tool records no field manager, and hides no values.
	unlisted := !r.BodiesKnown && !r.LastRun.ListsHidden && r.FieldManager != ""
	hides := false
	for i := range r.Entries {
		e := &r.Entries[i]
		switch {
		case len(listed) > 0 && (listed[pendingMark+allFound] || listed[pendingMark+foundMark(e.Key)]):
			e.Secrecy = HiddenPending
		case e.hasDetails():
		case len(listed) > 0 && (listed[allFound] || listed[foundMark(e.Key)]):
			e.Secrecy = HiddenUnread
			hides = true
		case unlisted:
			e.Secrecy = HiddenUnknown
			hides = true
		}
	}
	if hides {
		r.Notes = append(r.Notes, "live values that may be secret are hidden, since only the unavailable bodies tell which ones are")
	}
}

// hiddenAnnotation returns the value of AnnotationHiddenValues.
func (s *Session) hiddenAnnotation(isRunning bool) string {
	var marks []string
	all := allFound
	for k := range s.draft.keys() {
		if (isRunning && s.hiding[k.Ref()]) || s.secrecy(k) == HiddenPending {
			marks = append(marks, pendingMark+foundMark(k))
			all = allFound + " " + pendingMark + allFound
		}
		other, _ := s.findInNeighbours(k.Ref())
		if len(s.bodies[k.Ref()].listMasked())+len(other.listMasked()) > 0 || s.secrecy(k) == HiddenUnread {
			marks = append(marks, foundMark(k))
		}
	}
	if len(marks) > maxFound {
		return all
	}
	slices.Sort(marks)
	return strings.Join(marks, " ")
}

// listsHidden reports whether hiddenAnnotation is complete.
func (s *Session) listsHidden() bool {
	for k := range s.draft.keys() {
		if s.secrecy(k) == HiddenUnknown {
			return false
		}
	}
	return true
}

// secrecy returns what this session knows about an entry. An apply makes it known.
func (s *Session) secrecy(k Key) Secrecy {
	if e, known := s.bodies[k.Ref()]; known {
		return e.Secrecy
	}
	e, isOwn := s.record.Find(k.Ref())
	if !isOwn {
		e, _ = s.findInNeighbours(k.Ref())
	}
	return e.Secrecy
}
