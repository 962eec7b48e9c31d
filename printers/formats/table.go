package formats

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
)

// Print prints a result to Options.Out.
type Print func(result any, o printers.Options) error

// format is one value of -o.
type format struct {
	name string
	// argument describes the text after "name=". It is empty for a format without one.
	argument string
	// isAlias omits the format from the help.
	isAlias bool
	// accepts reports whether the format can print the type of a result. nil accepts every type.
	accepts func(result any) bool
	// prepare checks the argument and returns the printer.
	prepare func(argument string) (Print, error)
}

// allFormats returns the values of -o in the order of the help.
func allFormats() []format {
	return []format{
		{name: "markdown", accepts: is[*report.Plan], prepare: plain(printPlan(review.Markdown))},
		{name: "html", accepts: is[*report.Plan], prepare: plain(printPlan(review.HTML))},
		{name: "json", prepare: plain(printJSON)},
		{name: "yaml", prepare: plain(printYAML)},
		{name: "kyaml", prepare: plain(printKYAML)},
		{name: "name", accepts: is[Named], prepare: plain(printNames)},
		{name: "jsonpath", argument: "TEMPLATE", prepare: prepareJSONPath(false)},
		{name: "jsonpath-as-json", argument: "TEMPLATE", isAlias: true, prepare: prepareJSONPath(true)},
		{name: "jsonpath-file", argument: "FILE", isAlias: true, prepare: fromFile(prepareJSONPath(false))},
		{name: "go-template", argument: "TEMPLATE", prepare: prepareGoTemplate},
		{name: "go-template-file", argument: "FILE", isAlias: true, prepare: fromFile(prepareGoTemplate)},
		{name: "template", argument: "TEMPLATE", isAlias: true, prepare: prepareGoTemplate},
		{name: "templatefile", argument: "FILE", isAlias: true, prepare: fromFile(prepareGoTemplate)},
	}
}

func is[T any](result any) bool {
	_, ok := result.(T)
	return ok
}

func plain(print Print) func(string) (Print, error) {
	return func(string) (Print, error) { return print, nil }
}

// printPlan must only get a *report.Plan.
func printPlan(view func(*report.Plan, printers.Options) error) Print {
	return func(result any, o printers.Options) error {
		r, _ := result.(*report.Plan)
		return view(r, o)
	}
}

func (f format) canPrint(result any) bool { return f.accepts == nil || f.accepts(result) }

// Values lists the values of -o for results with the type of sample. A value that ends in "=" needs
// an argument. Without aliases, it omits the variants of the template formats.
func Values(sample any, aliases bool) []string {
	var out []string
	for _, f := range allFormats() {
		switch {
		case !f.canPrint(sample) || (f.isAlias && !aliases):
		case f.argument != "":
			out = append(out, f.name+"=")
		default:
			out = append(out, f.name)
		}
	}
	return out
}

// ErrUnknown is returned for a value that isn't among the Values.
var ErrUnknown = errors.New("unknown output format")

// Parse returns the printer for a value of -o and for results with the type of sample. It reads and
// checks a template, so that a command can fail before it does any work.
func Parse(value string, sample any) (Print, error) {
	name, argument, hasArgument := strings.Cut(value, "=")
	i := slices.IndexFunc(allFormats(), func(f format) bool { return f.name == name && f.canPrint(sample) })
	if i < 0 {
		return nil, ErrUnknown
	}
	f := allFormats()[i]
	switch {
	case f.argument == "" && hasArgument:
		return nil, ErrUnknown
	case f.argument != "" && argument == "":
		return nil, fmt.Errorf("-o %s: wanted %[1]s=%s, found no template", name, f.argument)
	}
	print, err := f.prepare(argument)
	if err != nil {
		return nil, fmt.Errorf("-o %s: %w", name, err)
	}
	return func(result any, o printers.Options) error {
		if !f.canPrint(result) {
			return fmt.Errorf("-o %s can't print this result", name)
		}
		return print(result, o)
	}, nil
}

// Write prints a result in a format, without colours.
func Write(w io.Writer, value string, result any) error {
	print, err := Parse(value, result)
	if err != nil {
		return err
	}
	return print(result, printers.DefaultOptions(w))
}
