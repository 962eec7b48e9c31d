package yamlio

import "fmt"

// Reader reads one input and collects all mistakes. After a mistake, its read functions return the
// zero value, so one pass finds all of them.
type Reader struct {
	// File names the input in findings.
	File    string
	Dialect Dialect
	// Lenient accepts some mistakes that other tools accept, with a warning.
	Lenient bool
	// Unknown, if set, is called for each unknown key of a Mapping instead of reporting it.
	Unknown func(key *Node, at string, known []string)
	// Offset is the number of lines before the input, if it is a part of a longer text.
	Offset int
	// Lines maps the lines that the parser reads to lines of the file. They differ if the text is
	// the output of a template. If Lines is nil, they are the same.
	Lines []int

	Faults, Warnings []Finding

	unset    map[string][]string
	reported map[*Node]bool
}

// Found records a mistake in a node. at is the path in the document.
func (r *Reader) Found(n *Node, at, format string, args ...any) {
	r.FoundAt(n.Line, at, format, args...)
}

// FoundAt records a mistake in a line that the parser has read, or in the whole input for line 0.
func (r *Reader) FoundAt(line int, at, format string, args ...any) {
	r.Faults = append(r.Faults, r.Finding(line, at, format, args...))
}

// Missing records that a mapping lacks a required key.
func (r *Reader) Missing(n *Node, at, key string) { r.Found(n, Join(at, key), "missing") }

// Warn records a warning about a node.
func (r *Reader) Warn(n *Node, at, format string, args ...any) {
	r.Warnings = append(r.Warnings, r.Finding(n.Line, at, format, args...))
}

// Loose records a mistake that other tools accept. It is a warning if the reader
// is lenient.
func (r *Reader) Loose(n *Node, at, format string, args ...any) {
	if r.Lenient {
		r.Warn(n, at, format, args...)
		return
	}
	r.Found(n, at, format, args...)
	r.Faults[len(r.Faults)-1].Lenient = true
}

// refuse is Found for a mistake in the YAML itself. Aliases don't repeat it.
func (r *Reader) refuse(n *Node, at *path, format string, args ...any) {
	if !r.reported[n] {
		r.markReported(n)
		r.Found(n, at.String(), format, args...)
	}
}

// warnAboutMistake warns about YAML in an object that is valid but probably a mistake. Aliases don't repeat it.
func (r *Reader) warnAboutMistake(n *Node, at *path, format string, args ...any) {
	if r.Dialect.hasObjects() && !r.reported[n] {
		r.markReported(n)
		f := r.Finding(n.Line, at.String(), format, args...)
		f.isForm = true
		r.Warnings = append(r.Warnings, f)
	}
}

func (r *Reader) markReported(n *Node) {
	if r.reported == nil {
		r.reported = map[*Node]bool{}
	}
	r.reported[n] = true
}

// Finding describes a mistake in a line that the parser has read.
func (r *Reader) Finding(line int, at, format string, args ...any) Finding {
	return Finding{File: r.File, Line: r.line(line), Key: at, Text: fmt.Sprintf(format, args...)}
}

// Line returns the line of a node in the file.
func (r *Reader) Line(n *Node) int { return r.line(n.Line) }

func (r *Reader) line(seen int) int {
	if seen < 1 || seen > len(r.Lines) {
		return seen
	}
	return r.Lines[seen-1]
}

// Findings returns the number of mistakes so far.
func (r *Reader) Findings() int { return len(r.Faults) }

// Err returns all mistakes so far as one *Error, sorted by line. Without mistakes it returns nil.
func (r *Reader) Err() error { return NewError(r.Faults) }
