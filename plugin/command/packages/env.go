package packages

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/rest"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Env holds the external dependencies of the commands.
type Env struct {
	genericiooptions.IOStreams
	Getenv func(string) string
	// Environ returns the whole environment. Hooks receive a part of it.
	Environ func() []string
	// Name is the command that the user typed: "kubectl tazuna" or "kubectl-tazuna".
	Name string
	// Version is the version of the program.
	Version string
	// UserAgent is sent to registries and API servers.
	UserAgent func() string
	// Namespace returns the value of -n, or "".
	Namespace func() string
	// Connect creates a client for the selected context without sending a request.
	Connect func() (*cluster.Client, error)
	// RESTConfig returns the configuration of the selected context.
	RESTConfig func() (*rest.Config, error)
	// PlanView creates the view for a plan.
	PlanView func() PlanView
	// Applier creates the interface that applies objects. Remover creates the one that
	// deletes the objects of a record.
	Applier func() Applier
	Remover func() Remover
	// Now returns the current time.
	Now func() time.Time
	// Colors reports whether to use colours on a stream.
	Colors func(io.Writer) (bool, error)
	// Exit returns an error that ends the process with an exit code. If err is nil, no
	// message is printed.
	Exit func(code int, err error) error
}

// PlanView prints a plan as the diff command does.
type PlanView interface {
	// AddFlags adds the flags for the output.
	AddFlags(cmd *cobra.Command)
	// Validate refuses invalid combinations of flags.
	Validate() error
	// Whole reports whether complete objects are printed. Unmasked reports whether secrets
	// are printed.
	Whole() bool
	Unmasked() bool
	// Show prints a plan. Its error has exit code 1 for differences and 2 for failures.
	Show(ctx context.Context, r *plan.Report) error
	// Fail adds the exit code for a failed comparison to an error.
	Fail(err error) error
}

// These are exit codes for Env.Exit. See docs/ci.md#exit-codes.
const (
	Failed  = 1
	Refused = 3
)

// warn prints a warning to stderr, because stdout is for data.
func (e *Env) warn(text string) { e.note("Warning: %s", text) }

// close closes a package. A failure only causes a warning.
func (e *Env) close(p *source.Package) {
	if err := p.Close(); err != nil {
		e.warn(err.Error())
	}
}

// warnFindings prints findings about the files of a package as warnings.
func (e *Env) warnFindings(findings []bundle.Finding) {
	for _, f := range findings {
		place, text := f.File, f.Text
		if f.Line > 0 {
			place = fmt.Sprintf("%s:%d", f.File, f.Line)
		}
		if f.Key != "" {
			text = f.Key + ": " + text
		}
		e.warn(place + ": " + text)
	}
}

func (e *Env) note(format string, args ...any) {
	fmt.Fprintln(e.ErrOut, printers.Message(fmt.Sprintf(format, args...)))
}

const outputUsage = "Print as json, yaml, kyaml, name, jsonpath=… or go-template=…"

// print prints a result to stdout. If format is empty, it calls text.
func (e *Env) print(format string, result any, text func(printers.Options) error) error {
	if format != "" {
		return printers.IgnoreClosed(printers.Structured(e.Out, format, result))
	}
	o := printers.DefaultOptions(e.Out)
	var err error
	if o.Color, err = e.Colors(e.Out); err != nil {
		return err
	}
	return printers.IgnoreClosed(text(o))
}
