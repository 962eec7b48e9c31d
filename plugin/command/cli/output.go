package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
)

// Output is the flag -o. Its zero value prints text.
type Output struct {
	// Value is the value of the flag. Set it before AddFlag for another default than text.
	Value string
	// sample has the type of the command's result.
	sample any
	// own are the values that the command handles itself.
	own []string
	// format is nil unless Value is in the table of formats.
	format formats.Print
}

// AddFlag adds -o to a command. The flag accepts the formats that can print a result like sample,
// and the command's own values. With a nil sample, it only accepts the latter. The value is checked
// before the command runs.
func (o *Output) AddFlag(cmd *cobra.Command, sample any, own ...string) *pflag.Flag {
	o.sample = sample
	o.own = own
	flags.For(cmd).StringVarP(&o.Value, "output", "o", o.Value, "Print as "+listValues(o.values(false)),
		flags.Output, flags.NotInPlan, flags.NotInUndo, flags.InShortHelp("plan", "diff"))
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		if err := o.parse(); err != nil {
			return cmd.FlagErrorFunc()(cmd, err)
		}
		return nil
	}
	_ = cmd.RegisterFlagCompletionFunc("output", o.complete) // only fails for a missing flag
	return cmd.Flag("output")
}

// Accept adds a value that the command handles itself. The caller describes it in the help.
func (o *Output) Accept(value string) { o.own = append(o.own, value) }

func (o *Output) values(aliases bool) []string {
	if o.sample == nil {
		return o.own
	}
	return slices.Concat(o.own, formats.Values(o.sample, aliases))
}

// listValues returns a text such as "json, yaml or jsonpath=…".
func listValues(values []string) string {
	last := len(values) - 1
	text := strings.Join(values[:last], ", ") + " or " + values[last]
	return strings.ReplaceAll(text, "=", "=…")
}

func (o *Output) parse() (err error) {
	o.format = nil
	if o.Value == "" || slices.Contains(o.own, o.Value) {
		return nil
	}
	err = formats.ErrUnknown
	if o.sample != nil {
		o.format, err = formats.Parse(o.Value, o.sample)
	}
	if errors.Is(err, formats.ErrUnknown) {
		return fmt.Errorf("-o: wanted %s, found %q", listValues(o.values(true)), o.Value)
	}
	return err
}

// complete offers the values that begin with the word. The shell adds no blank after "=".
func (o *Output) complete(_ *cobra.Command, _ []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
	values := slice.Filter(o.values(true), func(v string) bool { return strings.HasPrefix(v, word) })
	if len(values) == 1 && strings.HasSuffix(values[0], "=") {
		return values, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
	return values, cobra.ShellCompDirectiveNoFileComp
}

// Format returns the printer of the selected format. It is nil for text and for the command's own
// values.
func (o Output) Format() formats.Print { return o.format }

// PrintResult prints a result to stdout in the selected format, or else with text. If text is nil,
// the default is YAML. If the reader closes the output early, that isn't an error.
func (e *Env) PrintResult(o Output, result any, text func(printers.Options) error) error {
	if e.parent != nil {
		e.Result = Result{Value: result, Print: text}
		return nil
	}
	if o.format != nil {
		return printers.IgnoreClosed(o.format(result, printers.DefaultOptions(e.Out)))
	}
	if text == nil {
		return printers.IgnoreClosed(formats.Write(e.Out, "yaml", result))
	}
	options, err := e.PrintOptions()
	if err != nil {
		return err
	}
	return printers.IgnoreClosed(text(options))
}
