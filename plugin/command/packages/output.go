package packages

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// closePackage closes a package. A failure only causes a warning.
func closePackage(env *cli.Env, p *source.Package) {
	if err := p.Close(); err != nil {
		env.Warn(err.Error())
	}
}

// warnFindings prints findings about the files of a package as warnings.
func warnFindings(env *cli.Env, findings []yamlio.Finding) {
	for _, f := range findings {
		place, text := f.File, f.Text
		if f.Line > 0 {
			place = fmt.Sprintf("%s:%d", f.File, f.Line)
		}
		if f.Key != "" {
			text = f.Key + ": " + text
		}
		env.Warn(place + ": " + text)
	}
}

const outputUsage = "Print as json, yaml, kyaml, name, jsonpath=… or go-template=…"

// printAs prints a result to stdout. If format is empty, it calls text.
func printAs(env *cli.Env, format string, result any, text func(printers.Options) error) error {
	if format != "" {
		return printers.IgnoreClosed(printers.Structured(env.Out, format, result))
	}
	o := printers.DefaultOptions(env.Out)
	var err error
	if o.Color, err = env.Colors(env.Out); err != nil {
		return err
	}
	return printers.IgnoreClosed(text(o))
}
