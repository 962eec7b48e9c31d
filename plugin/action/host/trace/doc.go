// Package trace sends the durations of the parts of a run to an OTLP collector, like the original
// tool's --otlp-endpoint. It is off unless the context has a Recorder.
//
// # Flow
//
//	Recorder ─► context ─► Start(ctx, name) ─► Span.End ─► Recorder.Export
//
// Spans are kept in memory until the end of the run and sent in one request, a unary gRPC call.
// encode.go and export.go implement the format and the call. OpenTelemetry's SDK and exporter would
// add 4.5 MB and thirty modules, with batches, samplers and retries that a command of a few seconds
// doesn't need.
//
// # Spans
//
//	tazuna.Apply, tazuna.Plan, …     tazuna.yaml.path, manifests.count, apply.sync, apply.prune, apply.atomic, exit.code
//	Kustomize.Build, ORAS.Build, …   manifest.name, manifest.type, manifest.path, manifest.objects
//	tazuna.ApplyToCluster            objects
//
// # Invariants
//
//   - Nothing is opened, read or started before Export.
//   - A failed export is reported, but doesn't change the result of the run.
//   - A span contains only names, paths and printed messages, so it has no values that the terminal
//     doesn't show.
//   - The number of spans is limited. The trace contains the number of dropped spans.
package trace
