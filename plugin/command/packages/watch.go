package packages

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
)

// watchOptions control whether an answer is printed once or after every change.
type watchOptions struct {
	on       bool
	interval time.Duration
}

func (w *watchOptions) addFlags(cmd *cobra.Command, when string, interval time.Duration) {
	flags.For(cmd).BoolVarP(&w.on, "watch", "w", false,
		"Print again whenever "+when+", until Ctrl-C or the application's deletion", flags.Common)
	flags.For(cmd).DurationVar(&w.interval, "interval", interval, "Interval for --watch", flags.Waiting)
}

func (w *watchOptions) validate() error {
	if w.on && w.interval <= 0 {
		return fmt.Errorf("--interval: wanted more than 0, found %s", w.interval)
	}
	return nil
}

// answer is the result of one request.
type answer struct {
	// shape only changes if the answer changes in a relevant way. For example,
	// durations don't count.
	shape string
	print func() error
}

// run calls ask and prints the answer. With --watch, it repeats this and prints every
// changed answer. If ask fails, it prints a warning once and tries again, because the
// controller may be restarting. It returns without an error if the application is
// deleted or the user interrupts it.
func (w *watchOptions) run(
	ctx context.Context, env *cli.Env, format string, ask func(context.Context) (answer, error),
) error {
	seen := false
	last := ""
	trouble := ""
	for {
		a, err := ask(ctx)
		switch {
		case w.on && ctx.Err() != nil:
			return nil
		case err == nil && seen && a.shape == last:
			trouble = ""
		case err == nil:
			if seen {
				separate(env, format)
			}
			if err := a.print(); err != nil {
				return err
			}
			seen = true
			last = a.shape
			trouble = ""
		case !w.on || !seen:
			return err
		case isNotFound(err):
			env.Note("The application was deleted.")
			return nil
		case err.Error() != trouble:
			trouble = err.Error()
			env.Warn(trouble)
		}
		if !w.on {
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(w.interval):
		}
	}
}

// separate prints a separator between two answers: a line with the time for text, and
// "---" for YAML. Other formats have no separator.
func separate(env *cli.Env, format string) {
	switch format {
	case "", "text":
		fmt.Fprintf(env.Text(), "\n--- %s\n", env.Clock.Now().UTC().Format(time.RFC3339))
	case "yaml", "kyaml":
		fmt.Fprintln(env.Text(), "---")
	}
}

// isNotFound reports whether the error means that the cluster or the controller doesn't
// have the application.
func isNotFound(err error) bool {
	var unknown *objects.UnknownError
	var none *debug.NotHeldError
	return errors.As(err, &unknown) || errors.As(err, &none)
}
