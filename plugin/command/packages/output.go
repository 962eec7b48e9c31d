package packages

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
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
		place := f.File
		text := f.Text
		if f.Line > 0 {
			place = fmt.Sprintf("%s:%d", f.File, f.Line)
		}
		if f.Key != "" {
			text = f.Key + ": " + text
		}
		env.Warn(place + ": " + text)
	}
}
