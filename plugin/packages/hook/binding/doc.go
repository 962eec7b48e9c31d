// Package binding reads the configuration of a hook.
//
// Parse reads the configuration of a shell hook (shell-operator v1, YAML or JSON). ParseBatch
// reads the configuration of a batch binary (module-sdk, JSON). Both parse the output of the
// program with package yamlio and convert it to a Config. They then check names and
// includeSnapshotsFrom, which needs the whole Config.
//
// Invariants:
//
//   - Parsing is strict. An unknown key, a wrong type, a crontab that never fires, a filter
//     that doesn't compile and a selector that no API server accepts are errors that name the
//     binding and the field. One *yamlio.Error lists them all.
//   - Defaults are filled in, so callers never have to interpret an absent field.
//   - With the rule Instance, every kubernetes binding watches exactly one namespace, that of
//     the instance. Any other namespace in a configuration is an error.
//   - The package doesn't run programs or read files.
//
// There is one exception for batch binaries: an unknown key is a warning, so that a binary
// built with a newer SDK still loads.
package binding
