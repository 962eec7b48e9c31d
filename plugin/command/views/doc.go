// Package views prints a plan in the view and the format that the flags select. It masks the plan, chooses a printer,
// and starts the pager or the external diff tool. The plan goes to stdout, and its remarks to stderr.
package views
