// Package builder turns manifests into objects. A manifest is a set of YAML or JSON
// files, a kustomization, a Helm chart, a helmfile, a GenesisSecret, or an OCI artifact
// that contains one of the others.
//
// Builder.Build builds one manifest and returns a Result. Finish then takes the Results
// of all manifests of an invocation. It decides the namespace of each object and
// refuses duplicates. Before Finish, the identity of an object isn't final.
//
// The packages below it do parts of the work:
//
//	chart          renders Helm charts
//	chartsource    finds and fetches charts
//	helmfile       reads helmfiles
//	override       parses --image, --set and --values
//	secretsource   reads the values of generated Secrets
//
// # Invariants
//
//   - yamlio.Load reads every object of a file or template, so the same strict rules
//     apply to all sources.
//   - Every object has an Origin with file, document and line. kustomize doesn't report
//     lines, so an object whose source is ambiguous only has the path of the
//     kustomization.
//   - kustomize fetches nothing and starts no program, unless Builder.Remote allows
//     remote bases. Exec plugins are always refused. This package renders the helmCharts.
//   - A chart sees an upgrade if its release exists and the chart or its values have changed. An
//     unchanged release keeps the mode of its last apply, see History.
//   - A manifest builds completely or fails. A manifest without objects fails too,
//     unless AllowEmpty is set: an empty build followed by a prune would delete
//     everything. With Builder.MaySkip, a source that affects no other manifest stays unbuilt.
//   - Objects keep the order of their source. A helmfile's releases follow those that they need.
//   - A hook for a deletion, a rollback, a failure or a test isn't among the objects, unless
//     Builder.HelmUpgrade is set.
//   - A proven mistake is a warning with IsMistake. The caller decides whether it stops the command.
//   - Finish changes neither the Results nor the objects that it receives.
//   - Each manifest type has its own file, which reads its options and builds it, and
//     one line in Types.
package builder
