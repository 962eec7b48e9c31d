package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input/repository"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// schemaAddress is the URL of the schema of tazuna.yaml, for editors.
const schemaAddress = "https://raw.githubusercontent.com/kubectl-tazuna/kubectl-tazuna/main/docs/schemas/tazuna.v1.json"

// skeleton is the initial tazuna.yaml. Its parameters are the URL of the schema and the project name.
const skeleton = `# yaml-language-server: $schema=%s
apiVersion: tazuna.pepabo.com/v1
kind: Tazuna
spec:
  # Labels this file's records in the cluster, so that records of other files
  # aren't mistaken for manifests that were removed from this file.
  project: %s

  # Allow only contexts whose name matches one of these Go regular expressions.
  # Without ^ and $, a pattern matches any part of the name.
  # context_matches:
  #   - ^kind-
  # context_match_mode: or

`

// withoutEnvironments follows the skeleton if the directory has no known layout.
const withoutEnvironments = `  # -e NAME selects the context, namespace and variables of an environment.
  # environments:
  #   staging: {context: staging-1, namespace: shop, vars: {size: small}}
  #   production: {context: prod-1, namespace: shop, vars: {size: large}}

  # The manifests to install. Each has its own record in the cluster.
  manifests:`

// examples follows withoutEnvironments if the directory has no manifests.
const examples = ` []
  #   - name: cni
  #     type: kustomize          # also yaml, helm, helmfile, oras, genesissecret
  #     path: cni/overlays/base
  #     tags: [base]
  #     tests:
  #       - type: WaitUntil
  #         timeoutSeconds: 300
  #         waitUntil:
  #           resource: {apiVersion: apps/v1, kind: DaemonSet}
  #           namespace: kube-system
  #           name: cni
  #           condition: object.status.numberReady == object.status.desiredNumberScheduled
  #   - name: ingress
  #     type: helm
  #     dependsOn: [cni]
  #     helm:
  #       repository: https://charts.example.com
  #       chart: ingress
  #       version: ^1.2
  #       namespace: ingress
  #       createNamespace: true
  #   - name: platform
  #     type: helmfile
  #     path: helmfile.yaml.gotmpl
  #     helmfile:
  #       allowProgram: true     # runs helmfile; without it, only a small subset is read
  #       includeCRDs: true
`

type initOptions struct {
	file  string
	force bool
}

func newInit(env *cli.Env) *cobra.Command {
	o := &initOptions{}
	cmd := &cobra.Command{
		Use:     "init [-f FILE]",
		GroupID: groupOther,
		Short:   "Create a tazuna.yaml for the kustomizations, charts and helmfiles of a directory",
		Long: `Looks for kustomizations, charts and helmfiles below the file's directory, and lists them in
the file. It leaves out bases, components and charts that others include.

It recognises environments in layouts such as overlays/ENV, envs/ENV and values-ENV.yaml.
Each gets a placeholder for its context, so no command reaches a cluster until you set it.
Production comes last, because "apply --environments all" follows the order of the file.
A manifest that doesn't build, or that conflicts with another one, becomes a comment.

Without such a layout, all manifests become comments if they may not belong into one
cluster, or if one of them doesn't build. You then choose among them.`,
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	flags.For(cmd).StringVarP(&o.file, "filename", "f", input.DefaultFile, "The file to write", flags.Common)
	flags.For(cmd).BoolVar(&o.force, "force", false, "Overwrite an existing file", flags.Common)
	return cmd
}

func (o *initOptions) run(ctx context.Context, env *cli.Env) error {
	found, err := repository.Find(os.DirFS(filepath.Dir(o.file)), guessProject(o.file))
	if err != nil {
		return fmt.Errorf("look for manifests in %s: %w", filepath.Dir(o.file), err)
	}
	head := fmt.Sprintf(skeleton, schemaAddress, guessProject(o.file))
	if err := writeNewFile(o.file, head+withoutEnvironments+listManifests(found, false), o.force); err != nil {
		return err
	}

	layout := repository.FindLayout(os.DirFS(filepath.Dir(o.file)), found, guessProject(o.file))
	layout = layout.Verify(o.newChecker(ctx, env, head))
	if len(layout.Environments) > 0 && ctx.Err() == nil {
		return o.writeLayout(env, head, layout)
	}
	return o.writeManifests(ctx, env, head+withoutEnvironments, found)
}

// newChecker returns a function that writes a layout to the file, and checks it silently.
func (o *initOptions) newChecker(ctx context.Context, env *cli.Env, head string) repository.Checker {
	loader := env.Loader()
	return func(layout repository.Layout, environment string) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := writeNewFile(o.file, head+layout.Format(), true); err != nil {
			return err
		}
		return loader.WithoutNotices(func() error {
			source := input.Source{Files: []string{o.file}, Environment: environment}
			_, err := run.Check(ctx, loader, source, true, &plan.Findings{})
			return err
		})
	}
}

func (o *initOptions) writeLayout(env *cli.Env, head string, layout repository.Layout) error {
	if err := writeNewFile(o.file, head+layout.Format(), true); err != nil {
		return err
	}
	for _, e := range layout.Entries {
		limit := ""
		if len(e.Environments) > 0 && len(e.Environments) < len(layout.Environments) {
			limit = ", only in " + strings.Join(e.Environments, ", ")
		}
		env.Note("manifest %s: %s %s%s", e.Name, e.Type, e.Path, limit)
	}
	for _, omitted := range layout.Omitted {
		env.Note("note: %s is only a comment: %s", cmp.Or(omitted.ValuesFile, omitted.Path), omitted.Reason)
	}
	fmt.Fprintf(env.Text(), "created: %s\n", o.file)
	env.Note("In that file, replace %s with the context of each environment: %s",
		repository.ContextPlaceholder, strings.Join(layout.Environments, ", "))
	if len(layout.Environments) > 1 {
		env.Note("Check their order: --environments all applies them in that order, so production must be last.")
	}
	return nil
}

// writeManifests writes a file without environments.
func (o *initOptions) writeManifests(
	ctx context.Context, env *cli.Env, head string, found []repository.Manifest,
) error {
	conflict := repository.FindClusterConflict(found)
	err := writeNewFile(o.file, head+listManifests(found, conflict == ""), true)
	if err != nil {
		return err
	}
	if conflict == "" && len(found) > 0 {
		if checkErr := env.Loader().CheckTogether(ctx, input.Source{Files: []string{o.file}}); checkErr != nil {
			conflict = checkErr.Error()
			err = writeNewFile(o.file, head+listManifests(found, false), true)
		}
	}
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	for _, m := range found {
		env.Note("manifest %s: %s %s", m.Name, m.Type, m.Path)
	}
	if conflict != "" {
		env.Warn(fmt.Sprintf("the manifests are only comments: %s\nChoose those that you need. For environments, see %s",
			conflict, manual.Environments))
	}
	fmt.Fprintf(env.Text(), "created: %s\n", o.file)
	return nil
}

// listManifests returns the value of spec.manifests.
func listManifests(found []repository.Manifest, isSure bool) string {
	if len(found) == 0 {
		return examples
	}
	text := "\n"
	prefix := "    "
	if !isSure {
		text = "\n    # Remove the # before the manifests that belong into one cluster.\n"
		prefix = "    # "
	}
	for _, m := range found {
		text += fmt.Sprintf("%s- {name: %q, type: %s, path: %q}\n", prefix, m.Name, m.Type, m.Path)
	}
	return text
}

func writeNewFile(path, text string, overwrite bool) error {
	flags := os.O_WRONLY | os.O_CREATE | os.O_EXCL
	if overwrite {
		flags = os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	}
	f, err := os.OpenFile(path, flags, 0o644)
	switch {
	case errors.Is(err, fs.ErrExist):
		return fmt.Errorf("%s already exists: use --force to overwrite it", path)
	case err != nil:
		return err
	}
	_, err = f.WriteString(text)
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// guessProject returns the name of the file's directory. If that isn't a valid project
// name, it returns "tazuna".
func guessProject(file string) string {
	path, err := filepath.Abs(file)
	name := filepath.Base(filepath.Dir(path))
	if err != nil || !regexp.MustCompile(`^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$`).MatchString(name) {
		return "tazuna"
	}
	return name
}
