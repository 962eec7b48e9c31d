// Package apart renders charts in a child process. A template that loops or takes too
// much memory can then be killed without harm to the program that needs the objects.
//
// # Flow
//
//	Renderer.Render ──order: files, values──► Serve, in a child process
//	                ◄──question: lookup──────  chart.Render
//	                ──answer: an object─────►
//	                ◄──result or failure────
//
// The child is this program, started with the arguments in Renderer.Args. Messages go
// through its standard input and output. Each message is its length, followed by CBOR.
//
//	renderer.go  starts, reuses and closes children
//	limiter.go   limits concurrent renderings
//	child.go     one child process and the exchange of messages with it
//	serve.go     the code that runs in the child
//	memory*.go   the memory limit that the child sets for itself
//	message.go   the messages
//	errors.go    the errors for exceeded limits
//
// # Invariants
//
//   - The child has no credentials. Its environment only holds settings for Go, and the
//     caller answers lookups with Request.Lookup.
//   - Values only travel through the pipes, never in an argument, the environment or a
//     file.
//   - The child limits its memory before it reads an order. It exits when its standard
//     input ends, so it also exits with its caller.
//   - A child that has exceeded a limit is killed with its process group and never
//     reused. A child is only reused after it has answered.
//   - Each namespace has at most one rendering at a time, so that it can't block other
//     namespaces.
//   - The result is the result of chart.Render, but without Result.Values.
package apart
