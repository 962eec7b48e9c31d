package command

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// completionTime is the time limit for completions that ask a cluster, because the user
// is waiting at the prompt.
const completionTime = 2 * time.Second

// completer completes the values of flags and arguments. It reads the kubeconfig and a
// tazuna.yaml. It only asks a cluster for namespaces, kinds and records, and builds nothing. If it
// can't find values, it returns none, without an error. The command itself reports the
// error when it runs.
type completer struct {
	env *cli.Env
	// byFlag has the completion for each name of a flag.
	byFlag map[string]cobra.CompletionFunc
}

func newCompleter(env *cli.Env) completer {
	c := completer{env: env}
	flags := map[string]cobra.CompletionFunc{
		"context": c.contexts, "namespace": c.namespaces,
		"manifest": c.manifests, "tags": c.tags, "environment": c.environments, "against-environment": c.environments,
		environments.Flag: c.environmentsOrAll, "kind": c.kinds, "name": c.names,
		"revision": c.revisions, "against-revision": c.revisions, "to": c.revisions,
	}
	for flag, words := range map[string][]cobra.Completion{
		"color":            {"auto", "always", "never"},
		"profile":          cli.ProfileKinds,
		options.FailOnFlag: failon.ListWords(),
		"dry-run":          {"none", "client", "server"},
		"from":             {"kapp", "helm", "applyset", "kubectl"},
		"only":             {"create", "update", "adopt", "replace", "delete", "refuse", "blocked", "error"},
		"pager":            {"auto", "never"},
		"progress":         {write.ProgressAuto, "table", "lines", "none"},
		"validate":         {"strict", "warn", "ignore"},
		"view":             {views.Changes, views.Text, views.Fields, views.Server},
	} {
		flags[flag] = cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)
	}
	c.byFlag = flags
	return c
}

// register adds completions to a command. It also adds the time
// limit to the completion of arguments, including those that commands define
// themselves.
func (c completer) register(cmd *cobra.Command) {
	for name, complete := range c.byFlag {
		f := cmp.Or(cmd.Flags().Lookup(name), cmd.PersistentFlags().Lookup(name))
		if f == nil || f.Value.Type() == "bool" || (name == "name" && cmd.Flag("kind") == nil) { // packages has another --name
			continue
		}
		if f.Value.Type() == "stringSlice" {
			complete = afterLastComma(complete)
		}
		_ = cmd.RegisterFlagCompletionFunc(name, withTimeLimit(complete)) // only fails if the command defines its own
	}
	if cmd.ValidArgsFunction == nil && (strings.Contains(cmd.Use, options.ManifestArg) || strings.Contains(cmd.Use, options.ObjectArg)) {
		cmd.ValidArgsFunction = c.arguments
	}
	if cmd.ValidArgsFunction != nil {
		cmd.ValidArgsFunction = withTimeLimit(cmd.ValidArgsFunction)
	}
}

// withTimeLimit adds the time limit to a completion.
func withTimeLimit(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
		outer := cmd.Context()
		ctx, cancel := context.WithTimeout(outer, completionTime)
		defer cancel()
		cmd.SetContext(ctx)
		defer cmd.SetContext(outer)
		return complete(cmd, args, word)
	}
}

// afterLastComma completes the last value of a list.
func afterLastComma(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
		before := word[:strings.LastIndex(word, ",")+1]
		values, directive := complete(cmd, args, word[len(before):])
		var lists []cobra.Completion
		for _, value := range values {
			name, _, _ := strings.Cut(value, "\t")
			if !slices.Contains(strings.Split(before, ","), name) {
				lists = append(lists, before+value)
			}
		}
		return lists, directive
	}
}

// arguments completes the next argument by its word in the usage line.
func (c completer) arguments(
	cmd *cobra.Command, args []string, word string,
) ([]cobra.Completion, cobra.ShellCompDirective) {
	usage := strings.Fields(strings.NewReplacer("[", "", "]", "").Replace(cmd.Use))[1:]
	position := len(args)
	if usage[0] == options.ManifestArg && cmd.Flags().Changed("manifest") {
		position++
	}
	next, repeats := strings.CutSuffix(usage[min(position, len(usage)-1)], "...")
	var values []cobra.Completion
	switch {
	case position >= len(usage) && !repeats:
	case next == options.ManifestArg:
		values = c.manifestArguments(cmd, word)
		if strings.Contains(cmd.Use, "["+options.ManifestArg+"] ["+options.ObjectArg) {
			values = append(values, c.objects(cmd, c.source(cmd, nil), word)...)
		}
	case next == options.RevisionArg:
		return c.revisions(cmd, args, word)
	case next == options.ObjectArg:
		values = c.objects(cmd, c.source(cmd, args), word)
	}
	isTyped := func(value string) bool { return slices.Contains(args, value) }
	return slices.DeleteFunc(values, isTyped), cobra.ShellCompDirectiveNoFileComp
}

// manifestArguments completes NAME, and after a slash its environments and installations.
func (c completer) manifestArguments(cmd *cobra.Command, word string) []cobra.Completion {
	manifest, _, hasSlash := strings.Cut(word, "/")
	if !hasSlash && cmd.Flag("filename") == nil {
		return c.records(cmd)
	}
	if !hasSlash {
		names, _ := c.manifests(cmd, nil, word)
		return names
	}
	var names []string
	for _, h := range c.listHeaders(cmd) {
		if h.Manifest == manifest {
			names = append(names, targeting.FormatName(h))
		}
	}
	isKnown := true // the file may need an environment
	file := c.file(cmd)
	if file != nil {
		_, isKnown = file.FindManifest(manifest)
	}
	declared, _ := environments.ListDeclared(cmd) // empty after an error
	for _, e := range declared {
		if isKnown && !e.IsPattern() {
			names = append(names, manifest+"/"+e.Name)
		}
	}
	return toCompletions(names)
}

func (c completer) contexts(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	raw, err := c.env.Flags.ToRawKubeConfigLoader().RawConfig()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return slices.Sorted(maps.Keys(raw.Contexts)), cobra.ShellCompDirectiveNoFileComp
}

// namespaces asks the cluster of the environment that -e selects.
func (c completer) namespaces(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var defaults host.Defaults
	file := c.file(cmd)
	if file != nil {
		defaults.Context = file.Environment.Context
	}
	client, err := c.env.Host().Connect(defaults, 0)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	kind, err := client.Mapping(cmd.Context(), kinds.Namespace, "v1")
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	found, _ := client.List(cmd.Context(), kind, cluster.ListOptions{MetadataOnly: true}) // empty after an error
	var names []cobra.Completion
	for _, namespace := range found {
		names = append(names, namespace.GetName())
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// manifests completes the names of manifests from the tazuna.yaml. Without a file, it
// completes the names of records in the cluster.
func (c completer) manifests(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	file := c.file(cmd)
	if file == nil {
		return c.records(cmd), cobra.ShellCompDirectiveNoFileComp
	}
	var names []cobra.Completion
	for _, m := range file.Tazuna.Spec.Manifests {
		names = append(names, cobra.CompletionWithDesc(m.Name, m.Description))
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func (c completer) tags(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var names []cobra.Completion
	file := c.file(cmd)
	if file != nil {
		for _, tag := range file.Tags() {
			names = append(names, cobra.CompletionWithDesc(tag.Name, strings.Join(tag.Manifests, ", ")))
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func (c completer) environments(
	cmd *cobra.Command, _ []string, _ string,
) ([]cobra.Completion, cobra.ShellCompDirective) {
	all, _ := environments.ListDeclared(cmd) // empty after an error
	return config.Names(all), cobra.ShellCompDirectiveNoFileComp
}

func (c completer) environmentsOrAll(
	cmd *cobra.Command, args []string, word string,
) ([]cobra.Completion, cobra.ShellCompDirective) {
	names, directive := c.environments(cmd, args, word)
	if len(names) > 0 && !slices.Contains(names, environments.All) {
		names = append(names, environments.All)
	}
	return names, directive
}

// file returns the tazuna.yaml for the current command line. It returns nil if the file
// is missing or invalid.
func (c completer) file(cmd *cobra.Command) *config.File {
	path := input.DefaultFile
	files, err := cmd.Flags().GetStringSlice("filename")
	if err == nil && len(files) > 0 {
		path = files[0]
	}
	is, err := (input.Source{}).IsTazunaFile(path)
	if err != nil || !is {
		return nil
	}
	environment, _ := cmd.Flags().GetString("environment") // "" if the command has no such flag
	file, err := config.Load(path, config.LoadOptions{
		Environment: environment,
		Lenient:     true,
		Types:       builder.ConfigTypes(),
	})
	if err != nil {
		return nil
	}
	return file
}
