// Package printers formats results for users and scripts: text diffs, tables, records,
// progress, JSON, YAML, names, jsonpath and templates. It doesn't access a cluster and
// makes no decisions. Verdicts and text come from the same report.Plan, so they can't
// contradict each other.
//
// # Flow of a text diff
//
//	Before, After ─ yamlio.Encode ─→ lines ─ linediff ─→ edits ─ rows
//	Differences ─ locate (YAML positions) ────────────────────────────┘ comments
//
// # Flow of a review
//
//	report.Object.Changes ─→ entries ─ share ─→ styled lines
//	                                                  ─→ Review, Markdown or HTML
//
// # Invariants
//
//   - Text from files or a cluster is escaped by clean before it is printed. Plain
//     output contains no bytes below 0x20 except newline and tab. Coloured output also
//     contains this package's colour sequences. Text from a manifest always follows a
//     gutter, so it can't imitate a line of the output.
//   - Values are printed as they are in the Report, which is already masked. This
//     package never reads unmasked values.
//   - Equal bodies print no lines. Every difference is visible in a changed line or in
//     a note below the block.
//   - Of a very long line, only the part around the change is printed. The memory for a
//     diff grows linearly with the number of lines.
//   - Colours are a property of an Options value, not of the process.
//   - Data is written to Options.Out. The caller sends warnings and progress to stderr.
package printers
