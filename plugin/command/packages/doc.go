// Package packages contains the "packages" command and its subcommands. Each command
// has its own file with its flags, options and a run function.
//
// # Flow
//
//	package files:  flags → source.Opener → packages below plugin/packages → report → printers
//	controller:     flags → remote.Finder → debug.Client → report → printers
//	dev:            saves → gobuild → lint → serve.DevRuntime → verdict.Observer → devScreen or devLog
//
// # Invariants
//
//   - Only commands about the applications of a cluster access the cluster, and not if
//     a package or a socket is given instead. Only push, and commands whose package is
//     a reference, access a registry.
//   - Data goes to stdout, everything else to stderr.
//   - Secret values are masked unless --show-secrets is set. With --debug, a hook's output
//     isn't masked, and its input has stand-ins instead.
//   - Among the commands for package files, only "hooks", "dev" and "lint" run programs of the
//     package. "lint" only asks them for their configuration.
//
// Logic belongs to the packages below plugin/packages.
package packages
