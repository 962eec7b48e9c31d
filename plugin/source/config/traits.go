package config

// Traits are all differences between a tazuna.yaml and the flags that stand for one, such as -f and --chart.
type Traits struct {
	// DescribesProject is set if the file lists all manifests and environments of a project. A record
	// that it doesn't name was then removed from the file, or belongs to another file.
	DescribesProject bool
	// GuardsDestroy makes destroy ask for an environment variable, as the original tool does.
	GuardsDestroy bool
	// RecreatesRuns replaces a changed Job or bare Pod without --recreate.
	RecreatesRuns bool
	// IsBuiltIn is set for this program's own manifests. -n and --record-namespace don't apply to them.
	IsBuiltIn bool
	// Inputs are the files and directories that the user has named.
	Inputs []string
}

func newFileTraits(path string) Traits {
	return Traits{DescribesProject: true, GuardsDestroy: true, RecreatesRuns: true, Inputs: []string{path}}
}
