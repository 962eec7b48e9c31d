package state

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// AnnotationHiddenValues lists the entries with hidden values, as short hashes of their state keys.
// It tells a user who may not read the bodies which live objects must not be shown. It is only
// complete if Run.ListsHidden is set, since older versions keep the annotation without updating it.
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
	return e.HiddenPaths()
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
		if len(s.bodies[k.Ref()].Hidden)+len(other.Hidden) > 0 || s.secrecy(k) == HiddenUnread {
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
