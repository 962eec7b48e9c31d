// Package review prints a plan for a reviewer: on a terminal, as Markdown, as HTML, and as a list for
// selecting objects.
//
//	report.Object.Changes ─→ entries ─ share ─→ styled lines ─→ Review, ListBlocks, Markdown or HTML
package review
