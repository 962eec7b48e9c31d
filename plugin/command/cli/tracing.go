package cli

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host/trace"
)

// tracing records how long the steps of a run take, and sends the result to a collector
// at the end. The flags and the names of spans are the same as in the original tool.
type tracing struct {
	endpoint string
	insecure bool
	// recorder and run are nil if tracing is disabled.
	recorder *trace.Recorder
	run      *trace.Span
}

func (t *tracing) addFlags(f *pflag.FlagSet) {
	f.StringVar(&t.endpoint, "otlp-endpoint", "",
		"Send traces of the run to this OpenTelemetry collector (OTLP/gRPC): HOST:PORT")
	f.BoolVar(&t.insecure, "otlp-insecure", true, "Disable TLS for OTLP")
}

// start starts the span of the run.
func (t *tracing) start(env *Env, cmd *cobra.Command) {
	if t.endpoint == "" {
		return
	}
	scrub := env.Scrub
	flag := cmd.Flag("show-secrets")
	if flag != nil && flag.Value.String() == "true" { // errors then quote values that the masker doesn't know
		scrub = func(string) string { return "the message is hidden because of --show-secrets" }
	}
	t.recorder = trace.NewRecorder(env.Clock.Now, scrub)
	ctx, span := trace.Start(trace.With(cmd.Context(), t.recorder), spanName(cmd), runFacts(cmd)...)
	t.run = span
	cmd.SetContext(ctx)
}

// spanName returns the original tool's name for a command: tazuna.Apply,
// tazuna.StateDrift.
func spanName(cmd *cobra.Command) string {
	var name string
	for c := cmd; c.HasParent(); c = c.Parent() {
		var words string
		for word := range strings.SplitSeq(c.Name(), "-") {
			words += upperFirst(word)
		}
		name = words + name
	}
	return "tazuna." + name
}

// runFacts returns the flags that change what an apply does.
func runFacts(cmd *cobra.Command) []trace.Attribute {
	var all []trace.Attribute
	for _, name := range []string{"sync", "prune", "atomic"} {
		f := cmd.Flags().Lookup(name)
		if f != nil && f.Value.Type() == "bool" {
			all = append(all, trace.Attribute{Key: "apply." + name, Value: f.Value.String() == "true"})
		}
	}
	return all
}

// finish ends the span of the run and sends all spans, even after an interrupt.
func (t *tracing) finish(env *Env, code int, message string) error {
	if t.recorder == nil {
		return nil
	}
	var runErr error
	if message != "" {
		runErr = errors.New(message)
	}
	t.run.Set(trace.Attribute{Key: "exit.code", Value: code})
	t.run.End(runErr)
	return t.recorder.Export(context.Background(), trace.Collector{
		Endpoint: t.endpoint,
		Insecure: t.insecure,
		Version:  env.Version,
		Headers:  cmp.Or(env.Getenv("OTEL_EXPORTER_OTLP_TRACES_HEADERS"), env.Getenv("OTEL_EXPORTER_OTLP_HEADERS")),
	})
}

func upperFirst(word string) string {
	if word == "" {
		return ""
	}
	return strings.ToUpper(word[:1]) + word[1:]
}
