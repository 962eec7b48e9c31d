package options

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// These words in the usage line of a command stand for arguments that complete.
const (
	ManifestArg = "MANIFEST"
	RevisionArg = "REVISION"
	ObjectArg   = "KIND/NAME"
)

// NoArgs refuses arguments, and names the flags that the user may have meant. Its error has the
// exit code for failures of the command.
func NoArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var ways []string
	for _, way := range []struct{ flag, text string }{
		{"kustomize", "-f or -k to name files"},
		{"chart", "--chart to name a chart"},
		{"manifest", "--manifest to name a manifest"},
		{"plan", "--plan to name a saved plan"},
	} {
		f := cmd.Flags().Lookup(way.flag)
		if f != nil && !f.Hidden {
			ways = append(ways, way.text)
		}
	}
	advice := "the command takes no arguments"
	if len(ways) > 0 {
		advice = "use " + strings.Join(ways, ", or ")
	}
	if len(args) == 2 && cmd.Flag("against") != nil {
		advice += ". To compare two files without a cluster, use -f NEW --against OLD"
	}
	return cli.UsageError(cmd, fmt.Errorf("unexpected argument %q: %s", args[0], advice))
}

// WantArgs replaces the error of a check of the number of arguments with the command's usage.
func WantArgs(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) != nil {
			return fmt.Errorf("wanted \"%s %s\", found %s",
				cmd.Parent().CommandPath(), cmd.Use, wording.Count(len(args), "argument"))
		}
		return nil
	}
}

// AcceptManifestArgument lets the first argument stand for --manifest.
func AcceptManifestArgument(cmd *cobra.Command) {
	name, rest, _ := strings.Cut(cmd.Use, " ")
	cmd.Use = strings.TrimSpace(name + " [" + ManifestArg + "] " + rest)
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 || isForgottenFlag(cmd, args[0]) {
			return NoArgs(cmd, args)
		}
		if err := NoArgs(cmd, args[1:]); err != nil {
			return err
		}
		return SetFromArgument(cmd, "manifest", args[0])
	}
}

// isForgottenFlag reports whether an argument is a path, and no name of a manifest.
func isForgottenFlag(cmd *cobra.Command, word string) bool {
	if !isManifestList(cmd, word) {
		return true
	}
	kustomize := cmd.Flag("kustomize")
	needsFiles := kustomize != nil && !kustomize.Hidden
	hasInput := slices.ContainsFunc([]string{"filename", "kustomize", "chart", "image"}, cmd.Flags().Changed) ||
		!input.Source{}.IsEmpty()
	return needsFiles && !hasInput
}

// SetFromArgument sets the flag that an argument stands for.
func SetFromArgument(cmd *cobra.Command, flag, word string) error {
	if cmd.Flags().Changed(flag) {
		return cli.UsageError(cmd, fmt.Errorf("unexpected argument %q: it stands for --%s, which is set too", word, flag))
	}
	return cmd.Flags().Set(flag, word)
}

// ReadObjectArguments reads the arguments [MANIFEST] [KIND/NAME]. A single A/B may still be a manifest, see
// Records.FindWithObject.
func ReadObjectArguments(object *string) cobra.PositionalArgs {
	return cobra.MatchAll(WantArgs(cobra.MaximumNArgs(2)), func(cmd *cobra.Command, args []string) error {
		if len(args) == 2 && !strings.Contains(args[1], "/") {
			return fmt.Errorf("wanted KIND/NAME, found %q: for an object, write %s/%[1]s", args[1], args[0])
		}
		if len(args) == 2 || (len(args) == 1 && namesOnlyManifests(cmd, args[0]) && !cmd.Flags().Changed("manifest")) {
			*object = strings.Join(args[1:], "")
			return SetFromArgument(cmd, "manifest", args[0])
		}
		*object = strings.Join(args, "")
		return nil
	})
}

// namesOnlyManifests reports whether an argument is a name without a slash, or a list. Neither can be KIND/NAME.
func namesOnlyManifests(cmd *cobra.Command, word string) bool {
	return isManifestName(cmd, word) || (strings.Contains(word, ",") && isManifestList(cmd, word))
}

// RefuseEmptyArguments makes a command fail for an empty argument.
func RefuseEmptyArguments(cmd *cobra.Command) {
	check := cmd.Args
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if slices.Contains(args, "") {
			return cli.UsageError(cmd, errors.New("an argument is empty, which may be an unset variable"))
		}
		if check == nil {
			return nil
		}
		return check(cmd, args)
	}
}

// RefuseEmptyManifest keeps an unset variable from selecting all manifests of a file.
func RefuseEmptyManifest(cmd *cobra.Command, s input.Source) error {
	if cmd.Flags().Changed("manifest") && len(s.Manifests) == 0 {
		return errors.New("--manifest is empty, which may be an unset variable: name the manifest, or omit the flag")
	}
	return nil
}
