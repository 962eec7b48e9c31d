package config

import (
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
)

// These are the values of apiVersion and kind in a tazuna.yaml. Both keys are optional.
const (
	APIVersion = "tazuna.pepabo.com/v1"
	Kind       = "Tazuna"
)

// File is the validated content of a tazuna.yaml and its included files.
type File struct {
	// Path is the path that was passed to Load. It is empty for a file that stands for flags.
	Path   string
	Tazuna Tazuna
	Traits
	// Environment is the selected environment. It only has a name if the file doesn't declare it.
	Environment Environment
	// Declared are all environments of the file.
	Declared []Environment
	// Warnings report content that is valid but probably a mistake, and content that
	// some versions of the tool don't support. They are in the order of the file.
	Warnings []yamlio.Finding
	// States are those of spec.tfstates, or nil.
	States *tfstate.States

	guards []guard
	// lacksEnvironment is set if a template depends on the environment, and none is selected.
	lacksEnvironment bool
}

// Tazuna is the root of the document.
type Tazuna struct {
	// APIVersion and Kind are empty or have the values of the constants above.
	APIVersion, Kind string
	Spec             Spec
}

// Spec is the content of the document, including its included files.
type Spec struct {
	// Project is the name of this file among all files for the same cluster. It labels
	// the records of the file's manifests. Records of other files can then be
	// distinguished from records of manifests that were removed from this file. Project
	// is a valid label value or empty. The value in an included file is ignored.
	Project string
	// RecordNamespace is the default of --record-namespace.
	RecordNamespace string
	// RemoveAdded and FailOn are the defaults of --remove-added and --fail-on. The values in an
	// included file are ignored.
	RemoveAdded bool
	FailOn      failon.List
	// SecretHistory is the default of --secret-history, or nil.
	SecretHistory *bool
	// RestartStale is the default of --restart-stale. It is nil if the file lacks it.
	RestartStale *bool
	// KeepImages is the default of --keep-images.
	KeepImages bool
	// ContextMatches are regular expressions for the names of allowed contexts, in Go
	// syntax and without anchors. They are from the selected environment, or else from
	// the file. If the list is empty, every context is allowed.
	ContextMatches []string
	// ContextMatchMode decides whether one or all patterns must match. It is never
	// empty.
	ContextMatchMode MatchMode
	// Environments are the valid values of -e, in the order of the file.
	Environments []string
	// Manifests are in the order of the file. The manifests of an included file replace
	// the entry that includes it. Names are unique.
	Manifests []Manifest
	// Rules are the rules of all named files with kapp configuration, in order.
	Rules rules.Config
	// Tests run once, after all manifests.
	Tests []Test
	// Providers are the sources of values for generated Secrets. Names are unique.
	Providers []Provider
}

// MatchMode decides whether one or all patterns of a list must match.
type MatchMode string

const (
	// MatchOr requires at least one match. It is the default.
	MatchOr MatchMode = "or"
	// MatchAnd requires that all patterns match.
	MatchAnd MatchMode = "and"
)

// Manifest is one entry of spec.manifests. It is a named set of objects with its own
// record in the cluster.
type Manifest struct {
	// Name identifies the manifest and its record. It consists of lower-case letters,
	// digits and '-', and has at most 240 bytes.
	Name string
	// Description is free text for readers.
	Description string
	// Type is the name of one of LoadOptions.Types.
	Type string
	// Path is the location of the input, joined with the directory of the file that
	// contains it. It is empty for types that need no path.
	Path string
	// Tags are words for selecting manifests.
	Tags []string
	// DependsOn are the names of manifests that must finish before this one starts. All
	// names exist, and there are no circular dependencies.
	DependsOn []string
	// Tests run after the manifest is applied. Manifests that depend on this one wait
	// for them.
	Tests []Test
	// DefaultNamespace is the namespace for namespaced objects that have none. If it is
	// empty, the caller of the build decides.
	DefaultNamespace string
	// Namespace replaces the namespaces of all objects, unless it is empty.
	Namespace string
	// CreateNamespace creates the namespace of the objects if it is missing.
	CreateNamespace bool
	// Recursive includes subdirectories for type yaml.
	Recursive bool
	// Wait makes the following manifests wait until the objects of this one are ready.
	// It only has this effect in a file without dependsOn.
	Wait bool
	// Timeout limits the wait for each object. If it is 0, the run decides.
	Timeout time.Duration
	// Options are the type's own options that have no field here. It is nil for types
	// without such options.
	Options any
	// File and Line are the position of the entry. Line is counted from 1.
	File string
	Line int
}

// TestType is the type of a Test.
type TestType string

const (
	// WaitUntil waits until an object fulfils a condition.
	WaitUntil TestType = "WaitUntil"
	// ExistNonExist waits until an object exists, or until it doesn't exist.
	ExistNonExist TestType = "ExistNonExist"
)

// Test is a check of an object in the cluster after an apply.
type Test struct {
	Type TestType
	// Successes is the number of consecutive successful checks that the test needs. It
	// is at least 1.
	Successes int
	// Failures is the number of consecutive failed checks after which the test fails.
	// If it is 0, the test only fails after the timeout.
	Failures int
	// Timeout limits the duration of the test. 0 means no limit.
	Timeout time.Duration
	// Interval is the time between two checks of an unchanged object.
	Interval time.Duration
	// APIVersion, Kind, Namespace and Name identify the object. Namespace is empty for
	// cluster-scoped kinds.
	APIVersion, Kind, Namespace, Name string
	// Condition is a CEL expression with the variable object. It is only used for
	// WaitUntil.
	Condition string
	// ShouldExist is the expected state for ExistNonExist.
	ShouldExist bool
	// File and Line are the position of the test.
	File string
	Line int
}

// ProviderType is the type of a Provider.
type ProviderType string

const (
	// ProviderOnePassword reads values with the op command of 1Password.
	ProviderOnePassword ProviderType = "onepassword"
	// ProviderEnvFile reads a file with KEY=VALUE lines.
	ProviderEnvFile ProviderType = "envfile"
	// ProviderTFState reads a Terraform state.
	ProviderTFState ProviderType = "tfstate"
)

// DefaultProvider is the name of the built-in provider, which is 1Password.
const DefaultProvider = "default-op"

// Provider is a named source of secret values.
type Provider struct {
	// Files has the file of Path.
	Files *git.Tree
	Name  string
	Type  ProviderType
	// Path is the path of an envfile, joined with the directory of its tazuna.yaml.
	Path string
	// State is the name of a Terraform state in States.
	State  string
	States *tfstate.States
}

// LoadOptions are the options of Load.
type LoadOptions struct {
	// Files has the input files. nil is the disk.
	Files *git.Tree
	// Environment is the value of -e. Templates can read it, and it selects the entry
	// of spec.environments. It may be empty.
	Environment string
	// Vars replace declared variables of that environment. Others are ignored, see File.CheckVar.
	Vars map[string]string
	// Lenient turns errors about mistakes that the original tazuna accepts into warnings:
	// unknown fields, manifests without a name, and options without effect.
	Lenient bool
	// Types are the supported manifest types.
	Types []Type
	// Run runs the program that reads a Terraform state from S3. It may be nil.
	Run func(ctx context.Context, name string, args ...string) ([]byte, error)
	// ReadText reads a file, as inputfile.ReadText does. The default reads Files.
	ReadText func(path string) ([]byte, error)
	// Exists reports whether a path exists. It is used to recognise paths in included
	// files that are relative to the including file. The default checks Files.
	Exists func(path string) bool
}
