package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
)

// addSourceFlags adds the flags that select the input of a build.
func addSourceFlags(cmd *cobra.Command, s *input.Source) {
	f := cmd.Flags()
	f.StringSliceVarP(&s.Files, "filename", "f", nil,
		"A tazuna.yaml, or files, directories and URLs with objects; - is standard input (default ./tazuna.yaml)")
	f.StringVarP(&s.Kustomize, "kustomize", "k", "", "A directory with a kustomization, or its URL with --remote-bases")
	f.StringVar(&s.Chart.Name, "chart", "",
		"A chart: a directory, an archive, oci://HOST/NAME, REPOSITORY/NAME, or a name in --repo")
	f.StringVar(&s.Chart.Repository, "repo", "", "URL of the chart repository that has --chart")
	f.StringVar(&s.Chart.Version, "chart-version", "", "Version of --chart, or a constraint (default the highest)")
	f.BoolVar(&s.CreateNamespace, "create-namespace", false,
		"Create the namespace of -f, -k or --chart if it is missing")
	f.BoolVar(&s.SkipCRDs, "skip-crds", false, "Leave out crds/ of the charts. CRDs that are already installed stay")
	f.BoolVarP(&s.Recursive, "recursive", "R", false, "Read the directories of -f recursively")
	f.StringSliceVar(&s.Manifests, "manifest", nil,
		"Name for the objects of -f, -k or --chart. With a tazuna.yaml, the manifests to select")
	f.StringSliceVarP(&s.Tags, "tags", "t", nil, "Select manifests by any of these tags")
	f.BoolVar(&s.AllowEmpty, "allow-empty", false, "Accept a manifest without objects")
	f.BoolVar(&s.AllowEmptyFiles, "allow-empty-files", false, "Let --prune delete objects even if a file is empty")
	addFileFlags(cmd, s)
	f.BoolVar(&s.Offline, "offline", false, "Use only cached charts and artifacts")
	f.BoolVar(&s.RemoteBases, "remote-bases", false,
		"Let kustomizations fetch remote files and bases on every run, using git for repositories")
	f.BoolVar(&s.HelmfileProgram, "helmfile-program", false,
		"Run the helmfile program for helmfiles that the built-in engine can't read")
	f.BoolVar(&s.NoCache, "no-cache", false, "Fetch charts and artifacts without using the cache")
}

// addBuildOverrideFlags adds the flags that change a build without a change of its files.
func addBuildOverrideFlags(cmd *cobra.Command, s *input.Source) {
	f := cmd.Flags()
	o := &s.Overrides
	f.StringArrayVar(&o.Images, override.FlagImage, nil,
		"Replace an image in all containers: NAME=IMAGE:TAG, NAME=IMAGE@DIGEST or NAME:TAG. NAME is the image in the files without its tag")
	f.StringSliceVar(&o.Values, override.FlagValues, nil,
		"Merge these files over the values of the selected chart; - is standard input")
	f.StringArrayVar(&o.Set, override.FlagSet, nil,
		"Set values of the selected chart, with Helm's syntax: KEY=VALUE,...")
	f.StringArrayVar(&o.SetString, override.FlagSetString, nil,
		"Set values of the selected chart as strings: KEY=VALUE,...")
	f.StringArrayVar(&o.SetJSON, override.FlagSetJSON, nil,
		"Set values of the selected chart from JSON: KEY=JSON,... or one object")
	f.StringArrayVar(&o.SetFile, override.FlagSetFile, nil,
		"Set values of the selected chart to the content of files: KEY=PATH,...")
	f.StringArrayVar(&o.SetLiteral, override.FlagSetLiteral, nil,
		"Set one value of the selected chart to a text, also with commas: KEY=TEXT")
	f.StringArrayVar(&o.Vars, override.FlagVar, nil, "Set a variable that the environment declares: NAME=VALUE")
}

const (
	keepImagesFlag = "keep-images"
	imagesFromFlag = "images-from"
)

// addClusterOverrideFlags is addBuildOverrideFlags for a command that reads records.
func addClusterOverrideFlags(cmd *cobra.Command, s *input.Source) {
	addBuildOverrideFlags(cmd, s)
	f := cmd.Flags()
	addKeepImagesFlag(cmd, s)
	f.Var((*requiredText)(&s.ImagesFrom), imagesFromFlag, "Take the --image overrides that this environment runs")
}

func addKeepImagesFlag(cmd *cobra.Command, s *input.Source) *pflag.Flag {
	flag := cmd.Flags().VarPF(optionalBool{&s.KeepImages}, keepImagesFlag, "",
		"Repeat the --image overrides that are deployed (default spec.keepImages)")
	flag.NoOptDefVal = "true"
	return flag
}

// addFileFlags adds the flags for reading a tazuna.yaml.
func addFileFlags(cmd *cobra.Command, s *input.Source) {
	f := cmd.Flags()
	f.VarP(environmentValue{s}, "environment", "e",
		"Environment of the tazuna.yaml. Selects its context, namespace and variables")
	f.BoolVar(&s.Lenient, "lenient", false,
		"Only warn about mistakes that the original tazuna, kapp or Helm accept, such as unknown fields and unused keys of --set")
}

// addRecordFlags adds the flags that select records. Flags that only affect a build are
// accepted but hidden, so that scripts can use the same flags as for apply.
func addRecordFlags(cmd *cobra.Command, s *input.Source) {
	addSourceFlags(cmd, s)
	cmd.Flag("filename").Usage = "Path of the tazuna.yaml (default ./tazuna.yaml)"
	cmd.Flag("manifest").Usage = "Manifests to select"
	hideFlags(cmd, "chart", "chart-version", "repo", "create-namespace", "skip-crds", "kustomize", "recursive", "allow-empty", "allow-empty-files", "offline", "remote-bases", "helmfile-program",
		"no-cache")
}

// hideFlags hides flags from help and completion. They are still accepted.
func hideFlags(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		f := cmd.Flags().Lookup(name)
		if f != nil {
			f.Hidden = true
		}
	}
}

// environmentValue is the value of -e.
type environmentValue struct{ source *input.Source }

func (v environmentValue) String() string { return v.source.Environment }

func (environmentValue) Type() string { return "string" }

// Set refuses a second value, since the last one would silently win.
func (v environmentValue) Set(name string) error {
	s := v.source
	if (s.Environment != "" || s.IsEnvironmentEmpty) && s.Environment != name {
		return fmt.Errorf("it is already set to %q: use one -e, or --environments for several", s.Environment)
	}
	s.Environment = name
	s.IsEnvironmentEmpty = name == ""
	return nil
}

// validateLevel is the value of --validate.
type validateLevel string

func addValidateFlag(cmd *cobra.Command, s *input.Source) {
	s.Validate = "strict"
	cmd.Flags().Var((*validateLevel)(&s.Validate), "validate",
		"Handling of unknown fields: strict (fail), warn (drop with a warning), ignore (drop)")
}

func (v *validateLevel) String() string { return string(*v) }

func (*validateLevel) Type() string { return "string" }

// Set also accepts true and false, as kubectl does.
func (v *validateLevel) Set(text string) error {
	level := map[string]validateLevel{
		"strict": "strict",
		"true":   "strict",
		"warn":   "warn",
		"ignore": "ignore",
		"false":  "ignore",
	}[strings.ToLower(text)]
	if level == "" {
		return fmt.Errorf("wanted strict, warn or ignore, found %q", text)
	}
	*v = level
	return nil
}
