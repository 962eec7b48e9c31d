package printers

import (
	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// Mark is the symbol before an object or a field. It has one meaning and one colour on all screens.
type Mark string

// These are all marks.
const (
	MarkCreate  Mark = "+"
	MarkUpdate  Mark = "~"
	MarkReplace Mark = "±"
	MarkDelete  Mark = "-"
	// MarkSame is for an object whose values stay: it is unchanged, adopted or skipped.
	MarkSame  Mark = "="
	MarkDrift Mark = "*"
	// MarkProblem is for a failure, a refusal, a conflict or a warning.
	MarkProblem Mark = "!"
	// MarkUnknown is for a fact that wasn't checked, or an object that another party must create.
	MarkUnknown Mark = "?"
	MarkDone    Mark = "✓"
	MarkWaiting Mark = "…"
	// MarkPending is for a step that hasn't started.
	MarkPending Mark = "·"
)

// MarkForOp returns the mark of an operation.
func MarkForOp(op plan.Op) Mark {
	switch op {
	case plan.OpCreate:
		return MarkCreate
	case plan.OpUpdate:
		return MarkUpdate
	case plan.OpReplace:
		return MarkReplace
	case plan.OpDelete:
		return MarkDelete
	case plan.OpRefuse, plan.OpBlocked, plan.OpError:
		return MarkProblem
	case plan.OpExists:
		return MarkUnknown
	}
	return MarkSame
}

// ForMark returns the colour of a mark, and of words with the same meaning.
func (p Palette) ForMark(m Mark) *color.Color {
	switch m {
	case MarkCreate, MarkDone:
		return p.Added
	case MarkUpdate, MarkWaiting:
		return p.Warn
	case MarkReplace:
		return p.Replaced
	case MarkDelete:
		return p.Removed
	case MarkDrift:
		return p.Other
	case MarkProblem:
		return p.Bad
	}
	return p.Comment
}

// Mark returns a mark in its colour.
func (p Palette) Mark(m Mark) string { return Paint(p.ForMark(m), string(m)) }
