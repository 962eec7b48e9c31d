package command

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// noArgs refuses arguments, and names the flags that the user may have meant. Its error has the
// exit code for failures of the command.
func noArgs(cmd *cobra.Command, args []string) error {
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
	return cli.UsageError(cmd, fmt.Errorf("unexpected argument %q: %s", args[0], advice))
}

// wantArgs replaces the error of a check of the number of arguments with the command's usage.
func wantArgs(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) != nil {
			return fmt.Errorf("wanted \"%s %s\", found %s",
				cmd.Parent().CommandPath(), cmd.Use, wording.Count(len(args), "argument"))
		}
		return nil
	}
}

// acceptManifestArgument lets the first argument stand for --manifest.
func acceptManifestArgument(cmd *cobra.Command) {
	name, rest, _ := strings.Cut(cmd.Use, " ")
	cmd.Use = strings.TrimSpace(name + " [" + manifestArg + "] " + rest)
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 || isForgottenFlag(cmd, args[0]) {
			return noArgs(cmd, args)
		}
		if err := noArgs(cmd, args[1:]); err != nil {
			return err
		}
		return setFromArgument(cmd, "manifest", args[0])
	}
}

// isForgottenFlag reports whether an argument is a path, and no name of a manifest.
func isForgottenFlag(cmd *cobra.Command, word string) bool {
	if !isManifestList(cmd, word) {
		return true
	}
	kustomize := cmd.Flag("kustomize")
	needsFiles := kustomize != nil && !kustomize.Hidden
	hasFiles := slices.ContainsFunc([]string{"filename", "kustomize", "chart"}, cmd.Flags().Changed) ||
		!input.Source{}.IsEmpty()
	return needsFiles && !hasFiles
}

// setFromArgument sets the flag that an argument stands for.
func setFromArgument(cmd *cobra.Command, flag, word string) error {
	if cmd.Flags().Changed(flag) {
		return cli.UsageError(cmd, fmt.Errorf("unexpected argument %q: it stands for --%s, which is set too", word, flag))
	}
	return cmd.Flags().Set(flag, word)
}

// readObjectArguments reads the arguments [MANIFEST] [KIND/NAME]. A single A/B may still be a manifest, see
// recordOptions.findWithObject.
func readObjectArguments(object *string) cobra.PositionalArgs {
	return cobra.MatchAll(wantArgs(cobra.MaximumNArgs(2)), func(cmd *cobra.Command, args []string) error {
		if len(args) == 2 && !strings.Contains(args[1], "/") {
			return fmt.Errorf("wanted KIND/NAME, found %q: for an object, write %s/%[1]s", args[1], args[0])
		}
		if len(args) == 2 || (len(args) == 1 && namesOnlyManifests(cmd, args[0]) && !cmd.Flags().Changed("manifest")) {
			*object = strings.Join(args[1:], "")
			return setFromArgument(cmd, "manifest", args[0])
		}
		*object = strings.Join(args, "")
		return nil
	})
}

// namesOnlyManifests reports whether an argument is a name without a slash, or a list. Neither can be KIND/NAME.
func namesOnlyManifests(cmd *cobra.Command, word string) bool {
	return isManifestName(cmd, word) || (strings.Contains(word, ",") && isManifestList(cmd, word))
}

// refuseEmptyArguments makes a command fail for an empty argument.
func refuseEmptyArguments(cmd *cobra.Command) {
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

// refuseEmptyManifest keeps an unset variable from selecting all manifests of a file.
func refuseEmptyManifest(cmd *cobra.Command, s input.Source) error {
	if cmd.Flags().Changed("manifest") && len(s.Manifests) == 0 {
		return errors.New("--manifest is empty, which may be an unset variable: name the manifest, or omit the flag")
	}
	return nil
}
