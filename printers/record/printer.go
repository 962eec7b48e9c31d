package record

import "github.com/kubectl-tazuna/kubectl-tazuna/printers"

// printer adds the methods of this package to the shared printer.
type printer struct{ *printers.Printer }

func newPrinter(o printers.Options) *printer { return &printer{printers.NewPrinter(o)} }

// formatTitle returns the name of a manifest, with its environment if it has one.
func formatTitle(manifest, environment string) string { return manifest + withPrefix("/", environment) }
