package text

import "github.com/kubectl-tazuna/kubectl-tazuna/printers"

// printer adds the methods of this package to the shared printer.
type printer struct{ *printers.Printer }

func newPrinter(o printers.Options) *printer { return &printer{printers.NewPrinter(o)} }
