package packages

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/pack"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/repository"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// publishOptions configure the target for the images of a package.
type publishOptions struct {
	form      string // expected form of -t
	registry  registryOptions
	tag       string
	overwrite bool
	output    cli.Output
}

func newBuild(env *cli.Env) *cobra.Command {
	o := &publishOptions{form: "oci:LAYOUT[:VERSION]"}
	cmd := &cobra.Command{
		Use:   "build DIR -t " + o.form,
		Short: "Build a package's images in an OCI layout directory",
		Long: `Builds the bundle image and the metadata image of a package in an OCI layout directory.
The same files and version give the same digests everywhere. VERSION defaults to the
version in package.yaml, and may be a pre-release such as v1.2.0-rc.1. The command doesn't build
container images or compile hooks, and refuses a package that lacks them.
To send the images to a registry, use "packages push".

To complete a source tree with images/NAME/Dockerfile and Go hooks, push each image to
REPOSITORY/PACKAGE and add its digest to images_digests.json. The key of images/my-server is
myServer. Then compile the hooks:

  CGO_ENABLED=0 GOOS=linux GOARCH=amd64 go build -C hooks/batch -o ../batchhooks

A local controller can run the result. Set the repo of a PackageRepository to
oci:/ABSOLUTE/PATH/LAYOUT.`,
		Args:              oneArg("DIR"),
		ValidArgsFunction: completeDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.run(cmd.Context(), env, args[0], func(to registry.Reference) error {
				if to.IsLayout() {
					return nil
				}
				return fmt.Errorf("-t: wanted %s, found %s: use \"packages push\" for a registry", o.form, to)
			})
		},
	}
	o.addFlags(cmd)
	return cmd
}

func newPush(env *cli.Env) *cobra.Command {
	o := &publishOptions{form: "HOST/REPOSITORY/NAME[:VERSION]"}
	cmd := &cobra.Command{
		Use:   "push DIR|LAYOUT -t " + o.form,
		Short: "Publish a package in a registry",
		Long: `Builds the images of a package, or reads them from an OCI layout, and pushes them to a
registry. REPOSITORY/NAME:VERSION is the bundle, and REPOSITORY/NAME/version:VERSION is
its metadata. The tag NAME of REPOSITORY lists the package. To replace an existing
version that has different content, use --overwrite. Credentials come from docker,
podman or helm login, or from TAZUNA_REGISTRY_HOST, _USERNAME, _PASSWORD and _TOKEN.

After --overwrite, a running application keeps the old content until the controller restarts
or the Application is recreated. Neither a scan nor "packages retry" reloads it.
Automatic updates never pick a pre-release, and Deckhouse doesn't list one.`,
		Args:              oneArg("DIR or LAYOUT"),
		ValidArgsFunction: completeDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.run(cmd.Context(), env, args[0], func(to registry.Reference) error {
				if !to.IsLayout() {
					return nil
				}
				return fmt.Errorf("-t: wanted %s, found %s: use \"packages build\" for an OCI layout", o.form, to)
			})
		},
	}
	o.addFlags(cmd)
	o.registry.addFlags(cmd)
	return cmd
}

func (o *publishOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.StringVarP(&o.tag, "tag", "t", "", "Where to write the images: "+o.form, flags.Common)
	f.BoolVar(&o.overwrite, "overwrite", false, "Replace a version of the package in the registry, even if its content differs", flags.Common)
	o.output.AddFlag(cmd, &report.Published{})
	_ = cmd.MarkFlagRequired("tag") // only fails if the flag doesn't exist
}

func (o *publishOptions) run(
	ctx context.Context, env *cli.Env, from string, judge func(registry.Reference) error,
) error {
	to, err := registry.ParseReference(o.tag)
	lacksLayoutPrefix := strings.HasPrefix(o.form, registry.LayoutPrefix) &&
		!strings.HasPrefix(o.tag, registry.LayoutPrefix)
	if err != nil && lacksLayoutPrefix {
		return fmt.Errorf("-t: wanted %s, such as oci:store:v1.0.0", o.form) // err describes the form for registries
	}
	if err != nil {
		return fmt.Errorf("-t: wanted %s: %w", o.form, err)
	}
	if to.Digest != "" {
		return fmt.Errorf("-t: wanted no digest, found %s: the build computes the digest", to)
	}
	if err := judge(to); err != nil {
		return err
	}
	client, err := o.registry.client(env)
	if err != nil {
		return err
	}
	images, err := o.build(ctx, env, client, from, to)
	if err != nil {
		return err
	}
	root, err := rootOf(to, images.Name)
	if err != nil {
		return err
	}
	published, err := images.Push(ctx, repository.Repository{Client: client, Root: root}, o.overwrite)
	if errors.Is(err, registry.ErrExists) {
		return cli.Exit(cli.ExitRefused, fmt.Errorf("%w (--overwrite)", err))
	}
	if err != nil {
		return err
	}
	return o.print(env, images, published)
}

// build creates the images of a directory or layout. It prints the skipped files.
func (o *publishOptions) build(
	ctx context.Context, env *cli.Env, client *registry.Client, from string, to registry.Reference,
) (*pack.Images, error) {
	p, err := source.Opener{Client: client}.Open(ctx, from)
	if err != nil {
		return nil, err
	}
	defer closePackage(env, p)
	if err := checkBuilt(ctx, env, p.Bundle, to); err != nil {
		return nil, err
	}
	noteOutdated(env, p.GoPrograms())
	images, findings, err := pack.Build(p.FS, pack.Options{Version: to.Tag})
	warnFindings(env, bundle.Warnings(findings))
	if err != nil {
		return nil, err
	}
	for _, left := range images.Left {
		env.Note("skipped: %s (%s)", left.Path, left.Reason)
	}
	return images, nil
}

// checkBuilt refuses a source tree whose images or hooks aren't built yet. A hook for another system is only
// refused for a registry, because a controller on that system can run a layout.
func checkBuilt(ctx context.Context, env *cli.Env, b *bundle.Bundle, to registry.Reference) error {
	ifForeign := report.Error
	if to.IsLayout() {
		ifForeign = report.Warning
	}
	var missing []string
	for _, f := range append(lint.CheckBuilt(ctx, b, env.Masker(false)), lint.FindForeignHooks(b, ifForeign)...) {
		text := f.Place() + ": " + f.Text
		if f.Severity == report.Error {
			missing = append(missing, text)
		} else {
			env.Warn(text)
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("package %s is incomplete, so nothing was written:\n  %s",
			b.Definition.Name, strings.Join(missing, "\n  "))
	}
	return nil
}

// rootOf returns the repository without the name of the package.
func rootOf(to registry.Reference, name string) (registry.Reference, error) {
	if to.IsLayout() {
		to.Tag = ""
		return to, nil
	}
	root, last := path.Split(to.Repository)
	root = strings.TrimSuffix(root, "/")
	if last != name || root == "" {
		return to, fmt.Errorf("-t: wanted HOST/REPOSITORY/%s (ending in the package name), found %s", name, to.Name())
	}
	return registry.Reference{Host: to.Host, Repository: root}, nil
}

func (o *publishOptions) print(env *cli.Env, images *pack.Images, published []pack.Published) error {
	result := report.NewPublished(images.Name, images.Version)
	for _, p := range published {
		result.Images = append(result.Images, report.Image{
			Reference: p.Reference.String(),
			Digest:    p.Digest,
			Unchanged: p.Unchanged,
		})
	}
	if o.output.Value != "" {
		return env.PrintResult(o.output, result, nil)
	}
	for _, image := range result.Images {
		suffix := ""
		if image.Unchanged {
			suffix = "  (unchanged)"
		}
		fmt.Fprintf(env.Text(), "%s@%s%s\n", image.Reference, image.Digest, suffix)
	}
	return nil
}
