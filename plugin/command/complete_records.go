package command

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	statecommands "github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// source returns the flags that select records. It omits files other than a tazuna.yaml, so that
// completion reads neither standard input nor a URL.
func (c completer) source(cmd *cobra.Command, args []string) input.Source {
	s := input.Source{Lenient: true}
	f := cmd.Flags() // a command may lack each flag
	s.Manifests, _ = f.GetStringSlice("manifest")
	s.Manifests = slices.Compact(slices.Sorted(slices.Values(s.Manifests))) // cobra parses the flags twice
	if len(args) > 0 && strings.Contains(cmd.Use, options.ManifestArg) {
		s.Manifests = args[:1]
	}
	if c.file(cmd) != nil {
		s.Files, _ = f.GetStringSlice("filename")
		s.Files = s.Files[:min(len(s.Files), 1)]
		s.Tags, _ = f.GetStringSlice("tags")
	}
	s.Environment, _ = f.GetString("environment")
	return s
}

// records returns the names of all manifests that have a record.
func (c completer) records(cmd *cobra.Command) []cobra.Completion {
	if options.ReadFromFlag(cmd) == options.FromHelm {
		return c.helmReleases(cmd)
	}
	var names []string
	for _, h := range c.listHeaders(cmd) {
		names = append(names, h.Manifest)
	}
	return toCompletions(names)
}

func (c completer) helmReleases(cmd *cobra.Command) []cobra.Completion {
	search := options.Records{From: options.FromHelm, ReadsHistories: true}
	set, err := search.Find(cmd.Context(), c.env)
	if err != nil {
		return nil
	}
	var names []string
	for _, at := range set.Records {
		names = append(names, at.Manifest)
	}
	return toCompletions(names)
}

// listHeaders lists the records in the cluster and the record namespace that the command would use.
func (c completer) listHeaders(cmd *cobra.Command) []state.Header {
	o := statecommands.Selection{Source: input.Source{Environment: c.source(cmd, nil).Environment}}
	lookup, err := o.Connect(cmd.Context(), c.env, "")
	if err != nil {
		return nil
	}
	headers, _ := lookup.Reader.List(cmd.Context()) // empty after an error
	return headers
}

// listRecorded returns the recorded objects that the command line selects. The set is nil after an error.
func (c completer) listRecorded(cmd *cobra.Command, source input.Source) (*inspect.Set, []object.Ref) {
	all, _ := cmd.Flags().GetBool("all-namespaces")
	// For a command that builds, -n is only the default namespace.
	o := options.Records{Source: source, From: options.ReadFromFlag(cmd), AllNamespaces: all || cmd.Flag("image") != nil}
	set, err := o.Find(cmd.Context(), c.env)
	if err != nil {
		return nil, nil
	}
	var refs []object.Ref
	for _, at := range set.Records {
		if rec, err := set.Read(cmd.Context(), at); err == nil {
			for _, e := range rec.Entries {
				refs = append(refs, e.Key.Ref())
			}
		}
	}
	return set, refs
}

// objects completes KIND/NAME. It keeps the user's spelling of the kind, such as deploy.
func (c completer) objects(cmd *cobra.Command, source input.Source, word string) []cobra.Completion {
	set, refs := c.listRecorded(cmd, source)
	kind, _, hasKind := strings.Cut(word, "/")
	var words []string
	for _, ref := range refs {
		switch {
		case cmd.Name() == "logs" && !kinds.IsWorkload(ref):
		case !hasKind:
			words = append(words, strings.ToLower(ref.Kind)+"/"+ref.Name)
		case inventory.IsNamedBy(cmd.Context(), set.Client, kind+"/"+ref.Name, ref):
			words = append(words, kind+"/"+ref.Name)
		}
	}
	return toCompletions(words)
}

// kinds completes the recorded kinds. If none begins with the word, it completes the served kinds,
// since the files may have new objects.
func (c completer) kinds(
	cmd *cobra.Command, args []string, word string,
) ([]cobra.Completion, cobra.ShellCompDirective) {
	set, refs := c.listRecorded(cmd, c.source(cmd, args))
	var kinds []string
	add := func(kind string) {
		kind = strings.ToLower(kind)
		if strings.HasPrefix(kind, word) {
			kinds = append(kinds, kind)
		}
	}
	for _, ref := range refs {
		add(ref.Kind)
	}
	if len(kinds) == 0 && set != nil {
		served, _, _ := set.Client.Kinds(cmd.Context()) // empty after an error
		for _, m := range served {
			add(m.GVK.Kind)
		}
	}
	return toCompletions(kinds), cobra.ShellCompDirectiveNoFileComp
}

// names completes the names of recorded objects that have one of the kinds of --kind.
func (c completer) names(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	set, refs := c.listRecorded(cmd, c.source(cmd, args))
	kinds, _ := cmd.Flags().GetStringSlice("kind")
	var names []string
	for _, ref := range refs {
		isKind := func(kind string) bool {
			return inventory.IsNamedBy(cmd.Context(), set.Client, kind+"/"+ref.Name, ref)
		}
		if len(kinds) == 0 || slices.ContainsFunc(kinds, isKind) {
			names = append(names, ref.Name)
		}
	}
	return toCompletions(names), cobra.ShellCompDirectiveNoFileComp
}

// revisions completes the revisions of the only selected manifest, the newest first.
func (c completer) revisions(
	cmd *cobra.Command, args []string, _ string,
) ([]cobra.Completion, cobra.ShellCompDirective) {
	search := options.Records{Source: c.source(cmd, args), From: options.ReadFromFlag(cmd), ReadsHistories: true}
	set, err := search.Find(cmd.Context(), c.env)
	if err != nil || len(set.Records) != 1 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	past, err := set.ReadHistory(cmd.Context(), set.Records[0])
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var numbers []cobra.Completion
	for _, r := range slices.Backward(past.Revisions) {
		description := fmt.Sprintf("%s %s %s", r.Time.UTC().Format("2006-01-02 15:04Z"), r.Result, r.Message)
		numbers = append(numbers, cobra.CompletionWithDesc(strconv.Itoa(r.Number), printers.CleanCell(description)))
	}
	return numbers, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
}

// toCompletions sorts and escapes words from a cluster, and drops repeated ones.
func toCompletions(words []string) []cobra.Completion {
	for i, word := range words {
		words[i] = printers.CleanCell(word)
	}
	slices.Sort(words)
	return slices.Compact(words)
}
