package options

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

// AddSourceFlags adds the flags that select the input of a build.
func AddSourceFlags(cmd *cobra.Command, s *input.Source) { declareSourceFlags(cmd, flags.For(cmd), s) }

// declareSourceFlags adds the flags that only affect a build to forBuild.
func declareSourceFlags(cmd *cobra.Command, forBuild flags.Set, s *input.Source) {
	f := flags.For(cmd)
	f.StringSliceVarP(&s.Files, "filename", "f", nil,
		"A tazuna.yaml, or files, directories and URLs with objects; - is standard input (default ./tazuna.yaml)",
		flags.Common, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo, flags.NotWithHelm,
		flags.InShortHelp("apply", "plan", "diff", "destroy"), flags.Briefly("Files, directories or URLs (default tazuna.yaml)"))
	forBuild.StringVarP(&s.Kustomize, "kustomize", "k", "", "A directory with a kustomization, or its URL with --remote-bases",
		flags.Common, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo, flags.NotWithHelm,
		flags.InShortHelp("apply", "plan", "diff"), flags.Briefly("A directory with a kustomization"))
	forBuild.StringVar(&s.Chart.Name, "chart", "",
		"A chart: a directory, an archive, oci://HOST/NAME, REPOSITORY/NAME, or a name in --repo",
		flags.Common, flags.SavedInPlan, flags.NotInUndo, flags.NotWithEnvironments, flags.NotWithHelm,
		flags.InShortHelp("apply", "plan", "diff"), flags.Briefly("A directory, an archive, oci://… or REPO/NAME"))
	forBuild.StringVar(&s.Chart.Repository, "repo", "", "URL of the chart repository that has --chart",
		flags.Input, flags.SavedInPlan, flags.NotInUndo)
	forBuild.StringVar(&s.Chart.Version, "chart-version", "", "Version of --chart, or a constraint (default the highest)",
		flags.Input, flags.SavedInPlan, flags.NotInUndo, flags.InShortHelp("apply"))
	forBuild.BoolVar(&s.CreateNamespace, "create-namespace", false,
		"Create the namespace of -f, -k or --chart if it is missing",
		flags.Input, flags.SavedInPlan, flags.NotInUndo, flags.InShortHelp("apply"))
	forBuild.BoolVar(&s.SkipCRDs, "skip-crds", false, "Leave out crds/ of the charts. CRDs that are already installed stay",
		flags.Input, flags.SavedInPlan, flags.NotInUndo)
	forBuild.BoolVarP(&s.Recursive, "recursive", "R", false, "Read the directories of -f recursively",
		flags.Input, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
	f.Var((*ManifestNames)(&s.Manifests), "manifest",
		"Name for the objects of -f, -k or --chart. With a tazuna.yaml, the manifests to select",
		flags.Common, flags.SavedInPlan, flags.DependsOnManifests, flags.NotInUndo,
		flags.InShortHelp("apply", "plan", "diff", "rollback", "destroy"))
	f.StringSliceVarP(&s.Tags, "tags", "t", nil, "Select manifests by any of these tags",
		flags.Selection, flags.NotInHelmDiff, flags.SavedInPlan, flags.DependsOnManifests, flags.NotInUndo, flags.NotWithHelm)
	forBuild.BoolVar(&s.AllowEmpty, "allow-empty", false, "Accept a manifest without objects",
		flags.Input, flags.SavedInPlan, flags.NotInUndo)
	forBuild.BoolVar(&s.AllowEmptyFiles, "allow-empty-files", false, "Let --prune delete objects even if an input file is empty, as after a failed download",
		flags.Deletion, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
	AddFileFlags(cmd, s)
	forBuild.BoolVar(&s.Offline, "offline", false, "Use only cached charts and artifacts",
		flags.Input, flags.SavedInPlan, flags.NotInUndo)
	forBuild.BoolVar(&s.RemoteBases, "remote-bases", false,
		"Let kustomizations fetch remote files and bases on every run, using git for repositories",
		flags.Input, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
	forBuild.BoolVar(&s.HelmfileProgram, "helmfile-program", false,
		"Run the helmfile program for helmfiles that the built-in engine can't read",
		flags.Input, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
	forBuild.BoolVar(&s.NoCache, "no-cache", false, "Fetch charts and artifacts without using the cache",
		flags.Input, flags.SavedInPlan, flags.NotInUndo)
}

// AddBuildOverrideFlags adds the flags that change a build without a change of its files.
func AddBuildOverrideFlags(cmd *cobra.Command, s *input.Source) {
	f := flags.For(cmd)
	o := &s.Overrides
	f.StringArrayVar(&o.Images, override.FlagImage, nil,
		"Replace an image in all containers: NAME=IMAGE:TAG, NAME=IMAGE@DIGEST or NAME:TAG. NAME is the image in the files without its tag. "+
			"Without files, diff, plan and apply change the recorded objects",
		flags.Input, flags.NotInHelmDiff, flags.SavedInPlan, flags.DependsOnManifests, flags.NotInUndo,
		flags.InShortHelp("apply", "plan", "diff"), flags.Briefly("Replace an image in all containers: NAME:TAG"))
	f.StringSliceVar(&o.Values, override.FlagValues, nil,
		"Merge these files over the values of the selected chart; - is standard input",
		flags.Input, flags.SavedInPlan, flags.DependsOnManifests, flags.NotInUndo, flags.InShortHelp("apply", "plan", "diff"))
	f.StringArrayVar(&o.Set, override.FlagSet, nil,
		"Set values of the selected chart, with Helm's syntax: KEY=VALUE,...",
		flags.Input, flags.NotInPlan, flags.DependsOnManifests, flags.NotInUndo, flags.InShortHelp("apply", "plan", "diff"))
	f.StringArrayVar(&o.SetString, override.FlagSetString, nil,
		"Set values of the selected chart as strings: KEY=VALUE,...", flags.Input, flags.NotInPlan, flags.DependsOnManifests, flags.NotInUndo)
	f.StringArrayVar(&o.SetJSON, override.FlagSetJSON, nil,
		"Set values of the selected chart from JSON: KEY=JSON,... or one object",
		flags.Input, flags.NotInPlan, flags.DependsOnManifests, flags.NotInUndo)
	f.StringArrayVar(&o.SetFile, override.FlagSetFile, nil,
		"Set values of the selected chart to the content of files: KEY=PATH,...",
		flags.Input, flags.NotInPlan, flags.DependsOnManifests, flags.NotInUndo)
	f.StringArrayVar(&o.SetLiteral, override.FlagSetLiteral, nil,
		"Set one value of the selected chart to a text, also with commas: KEY=TEXT",
		flags.Input, flags.NotInPlan, flags.DependsOnManifests, flags.NotInUndo)
	f.StringArrayVar(&o.Vars, override.FlagVar, nil, "Set a variable that the environment declares: NAME=VALUE",
		flags.Input, flags.NotInHelmDiff, flags.NotInPlan, flags.DependsOnManifests, flags.NotInUndo)
}

const (
	keepImagesFlag = "keep-images"
	imagesFromFlag = "images-from"
)

// AddClusterOverrideFlags is AddBuildOverrideFlags for a command that reads records.
func AddClusterOverrideFlags(cmd *cobra.Command, s *input.Source) {
	AddBuildOverrideFlags(cmd, s)
	f := flags.For(cmd)
	AddKeepImagesFlag(cmd, s)
	f.Var((*requiredText)(&s.ImagesFrom), imagesFromFlag, "Copy the deployed --image overrides from the named environment, such as staging",
		flags.Input, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
}

// AddKeepSetFlag adds --keep-set.
func AddKeepSetFlag(cmd *cobra.Command, s *input.Source) {
	flags.For(cmd).BoolVar(&s.KeepSet, "keep-set", false,
		"Use the deployed values of --set and its variants again. The flags of this run win",
		flags.Input, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
}

// AddKeepImagesFlag adds --keep-images.
func AddKeepImagesFlag(cmd *cobra.Command, s *input.Source) *pflag.Flag {
	return flags.For(cmd).Var(OptionalBool{&s.KeepImages}, keepImagesFlag,
		"Keep the images that earlier runs have set with --image, instead of those in the files (default spec.keepImages)",
		flags.Input, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
}

// AddFileFlags adds the flags for reading a tazuna.yaml.
func AddFileFlags(cmd *cobra.Command, s *input.Source) {
	f := flags.For(cmd)
	f.VarP(environmentValue{s}, "environment", "e",
		"Environment of the tazuna.yaml. Selects its context, namespace and variables",
		flags.Common, flags.NotInHelmDiff, flags.SavedInPlan, flags.DependsOnManifests, flags.NotInUndo, flags.NotWithEnvironments, flags.NotWithHelm,
		flags.InShortHelp("apply", "plan", "diff", "rollback", "destroy"))
	f.BoolVar(&s.Lenient, "lenient", false,
		"Warn instead of failing on mistakes that other tools accept, such as unknown fields in tazuna.yaml, variables that YAML changes, and unused keys of --set",
		flags.Input, flags.SavedInPlan, flags.NotInUndo)
}

// AddRecordFlags adds the flags that select records. Flags that only affect a build are
// accepted but hidden, so that scripts can use the same flags as for apply.
func AddRecordFlags(cmd *cobra.Command, s *input.Source) {
	declareSourceFlags(cmd, flags.For(cmd).Hide(), s)
	cmd.Flag("filename").Usage = "Path of the tazuna.yaml (default ./tazuna.yaml)"
	cmd.Flag("manifest").Usage = "Manifests to select"
}

// HideFlags hides shared flags that have no effect in one command. They are still accepted.
func HideFlags(cmd *cobra.Command, names ...string) {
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

// AddValidateFlag adds --validate, and sets its default.
func AddValidateFlag(cmd *cobra.Command, s *input.Source) {
	s.Validate = "strict"
	flags.For(cmd).Var((*validateLevel)(&s.Validate), "validate",
		"Handling of unknown fields: strict (fail), warn (drop with a warning), ignore (drop)",
		flags.Input, flags.NotInHelmDiff, flags.DefaultFromPlan, flags.KeptInUndo)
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

// AddEnvironmentFlag adds -e to a command that needs no files.
func AddEnvironmentFlag(cmd *cobra.Command, s *input.Source) {
	flags.For(cmd).VarP(environmentValue{s}, "environment", "e",
		"Environment of the record. With a ./tazuna.yaml, it also selects the context and namespace", flags.Common)
}
