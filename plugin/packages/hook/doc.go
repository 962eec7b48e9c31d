// Package hook finds and runs the hooks of an application package. Hooks are programs by the
// package's author. They read objects of the cluster, and return changes of the package's
// values, operations on objects, and metrics.
//
// There are two kinds of programs:
//
//   - A shell hook is any executable that prints its configuration when it is called with
//     --config, and does its work when it is called without arguments (the shell-operator v1
//     contract).
//   - A batch binary contains many hooks. It has the commands "hook list", "hook config", "hook
//     run N", "hook check" and "hook ready" (the protocol of module-sdk).
//
// # Data flow
//
//	hooks/ ──Loader──► Set of Hooks (Config, order, queue)
//
//	Trigger ──Merge──► triggers of one run ┐
//	Source (snapshots) ────────────────────┼─► Runner.Run ──► Result ──Take──► metrics, Sink, values
//	values, settings ──────────────────────┘   (one process)
//
// A Trigger names the binding that triggers the hook, and the reason. It is small enough to
// wait in a queue. Run reads the snapshots when it starts, so a hook always gets the current
// objects. Pace limits how often a hook runs. Timetable computes when schedules are due.
//
// Source and Sink are the only connection to Kubernetes. Package hook/live implements them for
// a cluster, and package author/offline for files.
//
// # Subpackages
//
//	binding    configuration of a hook
//	confine    limit of an application to the namespace of its instance
//	filter     jq filters
//	follow     shared watches of objects
//	live       Source and Sink for a cluster
//	output     values patches, operations on objects, metrics
//	process    one process group: limits, cancellation, bounded output
//	snapshot   objects that a binding selects, and changes that trigger the hook
//
// Package yamlio parses the JSON and YAML that hooks print.
//
// # Environment of a hook
//
// A hook gets the environment of the Loader or the Runner, and these variables. BaseEnv selects
// the variables of an environment that are safe for hooks.
//
//	APPLICATION_NAME, APPLICATION_NAMESPACE   the instance
//	MODULE_NAME                               NAMESPACE.NAME
//	LOG_LEVEL                                 debug, info, ...
//	TMPDIR                                    a directory that is removed after the run
//	BINDING_CONTEXT_PATH                      input: the reasons for the run, a JSON list, see Trigger
//	VALUES_PATH, CONFIG_VALUES_PATH           input: values and settings, JSON, not nested below a name
//	VALUES_JSON_PATCH_PATH                    output: changes of values
//	KUBERNETES_PATCH_PATH                     output: operations on objects
//	METRICS_PATH                              output: metrics
//	CONFIG_VALUES_JSON_PATCH_PATH             must stay empty: only the user changes settings
//	SETTINGS_PATH                             input of "hook check": the settings
//
// While hooks are loaded, they get only the variables of the first three lines. The working
// directory is the directory of the program. Standard input is empty.
//
// # Invariants
//
//   - Loading ignores no file silently. Each file under hooks/ is a hook, an error, or an entry
//     of Set.Skipped with a reason.
//   - The order of hooks depends only on the package: by order, then by file, name and index.
//     Loading a package twice returns the same Set.
//   - A run writes only to one directory of mode 0700 below Runner.TempDir, and removes it. It
//     starts one process group, and ends it completely. Run returns the output of the hook as a
//     value. Only Result.Take and Result.Operate apply it, through the interfaces that the
//     caller passes.
//   - Run parses all output before any of it takes effect. After a failed run, only status
//     patches with ignoreHookError take effect.
//   - With the rule "instance" (the default), a hook can only read and change objects in the
//     namespace of its instance. It can only change objects whose names begin with
//     d8a-INSTANCE-.
//   - Every run ends: when its process exits, at its time limit, or with its context. In the
//     last case, the error has the cause of the context.
//   - Errors and captured output never contain values of Secrets that a hook received or wants
//     to write.
//   - A panic that module-sdk has recovered from is in Result.Panic, although the exit code is 0.
//     With Runner.FailsOnPanic, it is also an error.
//   - Under a Debugger, output reaches the user unmasked.
//   - If a filter fails on an object, the result is an error that names the object, and never
//     null.
//
// Hooks run only on Linux and macOS. On other systems, loading and running a hook returns
// process.ErrUnsupported.
package hook
