package command

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
)

func newTags(env *cli.Env) *cobra.Command {
	s := &input.Source{}
	cmd := &cobra.Command{
		Use:     "tags [-f FILE]",
		GroupID: groupOther,
		Short:   "List the tags of a tazuna.yaml and their manifests",
		Args:    options.NoArgs,
		RunE:    func(*cobra.Command, []string) error { return listTags(env, s) },
	}
	flags.For(cmd).StringSliceVarP(&s.Files, "filename", "f", nil, "The tazuna.yaml (default ./tazuna.yaml)", flags.Common)
	flags.For(cmd).StringSliceVarP(&s.Tags, "tags", "t", nil, "Tags to list", flags.Selection)
	options.AddFileFlags(cmd, s)
	return cmd
}

// listTags prints each tag with its manifests.
func listTags(env *cli.Env, s *input.Source) error {
	loaded, err := env.Loader().Load(*s)
	if err != nil {
		return err
	}
	if !loaded.File.DescribesProject {
		return errors.New("plain objects have no tags: -f must name a tazuna.yaml")
	}
	for _, tag := range loaded.File.Tags() {
		if len(s.Tags) > 0 && !slices.Contains(s.Tags, tag.Name) {
			continue
		}
		fmt.Fprintf(env.Text(), "%s:\n", tag.Name)
		for _, name := range tag.Manifests {
			fmt.Fprintf(env.Text(), "- %s\n", name)
		}
	}
	return nil
}
