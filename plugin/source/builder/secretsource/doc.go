// Package secretsource creates Secrets from values that are stored outside of the
// cluster, in a password manager or in a local file. It reads GenesisSecret files.
//
// # Flow
//
//	file ─ Parse ─→ Secret (sources and outputs, no value)
//	                  │ Providers.Resolve: reads each source
//	                  ▼
//	                Values ─→ Secret.Objects  (one Secret for each output)
//	                      └─→ Secret.Text     (KEY=VALUE lines, for outputs to stdout)
//
//	live Secret ─ Exporter.Prepare ─→ Export (the file, without a value) ─ Store ─→ item
//
// # Invariants
//
//   - Values only appear in Values and in the results of Objects and Text, never in
//     errors, warnings or logs. An error names the line of an envfile or the item in
//     1Password, but doesn't quote it.
//   - Only an Exporter writes to a provider, and it only creates new items. It passes
//     values to op on standard input.
//   - Nothing is stored on disk. Items from op are kept in memory for the run. Failures
//     aren't kept, so the item is read again.
//   - A missing field is an error, and so is a name that matches several fields. No
//     Secret is created with some of its values missing.
//   - Programs are only started through Command and CommandInput, with a list of
//     arguments.
//   - Each provider has its own file and one line in newProvider.
package secretsource
