// Package review prints a plan for a reviewer: on a terminal, as Markdown, as HTML, and as a list for
// selecting objects.
//
//	report.Object.Changes ─→ entries with items ─ group ─→ styled lines ─→ Review, ListBlocks, Markdown or HTML
//
//	entry.go, item.go, label.go   one object with all its changes
//	group.go                      the steps of the grouping, which all views share
//	equal.go, texts.go            which changes are the same, also in the lines of a text
//	documents.go, replacements.go JSON and YAML by their fields, and one replacement of words in many values
//	risks.go                      the list of objects to check
//	outline.go                    the parents of such lines
//	merge.go                      one item for equal changes, with their lines, parents and positions
//	new_objects.go                what a new object contains, or how it differs from a similar one
//	shares.go, alike.go           which of them get a block
//	version_labels.go, schema.go, predecessor.go   what is counted, or joined with a new name
//	members.go, places.go, sections.go, restarts.go   how a block names its objects, their containers and their restarts
//	layout.go, value.go, hunks.go, words.go, fill.go   rows
//
// # Invariants
//
//   - Two different changes never get the same text without colours, unless the view says what it has folded: a count,
//     "and N more", a shortened hash, a mask or a large new object. distinct_property_test.go checks this.
//   - Each distinct new value is shown. Only version labels, checksums, the digests of several images, and the rules and
//     minor changes of CRDs are counted instead.
//   - The restart of a workload appears once: in an effect, or else in its largest block, or else in its own line.
//   - Drift, conflicts, replacements and refusals stay with their object. A masked value equals no other, but
//     many Secrets with the same rows share an entry.
//   - The width of a screen doesn't decide which changes are the same.
package review
