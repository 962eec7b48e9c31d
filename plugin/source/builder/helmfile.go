package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/helmfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/watchdog"
)

// TypeHelmfile is the type for helmfiles.
const TypeHelmfile = "helmfile"

// releasesAtOnce is the number of releases that are fetched and rendered concurrently.
const releasesAtOnce = 4

// unresolvedAddress is only a warning, because a later step such as "vals eval" may resolve the address.
const unresolvedAddress = ": a ref+ address in its values reaches the chart unresolved. " +
	"To resolve it, set helmfile.allowProgram in the manifest, or use --helmfile-program"

type helmfileOptions struct {
	vars                     []helmfile.Var
	includeCRDs              *bool // nil if the manifest doesn't say
	extraValueFiles          []string
	kubeVersion              string
	allowProgram, onlyGotmpl bool
}

func (o *helmfileOptions) rendersCRDs() bool { return o.includeCRDs == nil || *o.includeCRDs }

func helmfileType() Type {
	return Type{
		Type:   config.Type{Name: TypeHelmfile, Block: "helmfile", Read: readHelmfileOptions},
		build:  buildHelmfile,
		charts: chartsOfHelmfile,

		followsHelm: true,
	}
}

func readHelmfileOptions(r config.Reader, block *yamlio.Node, at string, m *config.Manifest) {
	o := &helmfileOptions{}
	m.Options = o
	if block == nil {
		return
	}
	r.Mapping(block, at,
		yamlio.Field{Key: "vars", Read: func(v *yamlio.Node, at string) { o.vars = helmfile.ReadVars(r, v, at) }},
		yamlio.Field{Key: "allowProgram", Read: func(v *yamlio.Node, at string) { o.allowProgram = r.Bool(v, at) }},
		yamlio.Field{
			Key:  "templates",
			Read: func(v *yamlio.Node, at string) { o.onlyGotmpl = r.OneOf(v, at, "all", "gotmpl") == "gotmpl" },
		},
		yamlio.Field{Key: "includeCRDs", Read: func(v *yamlio.Node, at string) { o.includeCRDs = new(r.Bool(v, at)) }},
		yamlio.Field{
			Key:  "defaultNamespace",
			Read: func(v *yamlio.Node, at string) { m.DefaultNamespace = r.Namespace(v, at) },
		},
		yamlio.Field{
			Key:  "extraValueFiles",
			Read: func(v *yamlio.Node, at string) { o.extraValueFiles = r.Texts(v, at) },
		},
		yamlio.Field{Key: "wait", Read: func(v *yamlio.Node, at string) { m.Wait = r.Bool(v, at) }},
		yamlio.Field{Key: "timeoutSeconds", Read: func(v *yamlio.Node, at string) { m.Timeout = r.Seconds(v, at) }},
		yamlio.Field{Key: "kubeVersion", Read: func(v *yamlio.Node, at string) { o.kubeVersion = r.Text(v, at) }},
	)
}

// buildHelmfile reads the helmfile and renders its releases.
func buildHelmfile(ctx context.Context, b Builder, m Manifest) (content, error) {
	if b.usesProgram(ctx, m) {
		return b.runHelmfile(ctx, m)
	}
	o, file, err := b.readHelmfile(ctx, m)
	if err != nil {
		return content{}, err
	}
	all, err := b.renderReleases(ctx, o, m, file)
	all.secrets = all.secrets.With(mask.NewSecrets(file.Hidden...))
	for _, w := range file.Warnings {
		all.Warnings = append(all.Warnings, w.Warning())
	}
	return all, err
}

// readHelmfile reads the helmfile of a manifest and fills in its variables.
func (b Builder) readHelmfile(ctx context.Context, m Manifest) (*helmfileOptions, *helmfile.File, error) {
	o, ok := m.Options.(*helmfileOptions)
	if !ok {
		o = &helmfileOptions{}
	}
	path, err := b.helmfilePath(m.Path)
	if err != nil {
		return nil, nil, err
	}
	text, err := b.readWithin(m.Within, path)
	if err != nil {
		return nil, nil, err
	}
	values, err := b.helmfileVars(ctx, o, m, path)
	if err != nil {
		return nil, nil, err
	}
	options := helmfile.Options{
		Files:       b.Files,
		Environment: b.Environment,
		Lenient:     b.Lenient,
		Vars:        values,
		OnlyGotmpl:  o.onlyGotmpl,
		Read:        func(lock string) ([]byte, error) { return b.readWithin(m.Within, lock) },
	}
	file, err := watchdog.Render(ctx, path, func() (*helmfile.File, error) { return helmfile.Parse(text, path, options) })
	return o, file, err
}

// helmfileVars returns the values of the variables, including defaults from the hint
// file.
func (b Builder) helmfileVars(
	ctx context.Context, o *helmfileOptions, m Manifest, path string,
) (helmfile.Values, error) {
	given := helmfile.Values{}
	for _, v := range o.vars {
		value, err := b.helmfileVar(ctx, v)
		if err != nil {
			return given, fmt.Errorf("var %s: %w", v.Name, err)
		}
		given.Set(v.Name, value, v.Secret())
	}
	given, err := b.applyHintFile(given, m, path, b.Lenient)
	if err != nil {
		return given, err
	}
	for _, v := range o.vars {
		if b.Unresolved && v.OnePassword != nil {
			given.Set(v.Name, v.OnePassword.Placeholder(), true)
		}
		if v.Hidden() {
			given.Hide(v.Name)
		}
	}
	return given, nil
}

// applyHintFile checks the variables against the hint file next to the helmfile, if there is
// one.
func (b Builder) applyHintFile(given helmfile.Values, m Manifest, path string, lenient bool) (helmfile.Values, error) {
	hintPath := filepath.Join(filepath.Dir(path), helmfile.HintFile)
	text, err := b.readWithin(m.Within, hintPath)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return given, nil
	case err != nil:
		return given, err
	}
	hint, err := helmfile.ParseHint(text, hintPath, lenient)
	if err != nil {
		return given, err
	}
	return hint.Complete(given)
}

// helmfileVar returns the value of one variable.
func (b Builder) helmfileVar(ctx context.Context, v helmfile.Var) (any, error) {
	switch {
	case v.Env != "":
		return readVariable(b.LookupEnv, v.Env)
	case v.State != "":
		return b.States.Lookup(ctx, v.State, v.Address)
	case v.OnePassword == nil:
		return v.Static, nil
	case b.Unresolved:
		return "", nil
	}
	op := v.OnePassword
	return b.providers().OnePasswordField(ctx, op.Vault, op.Item, op.Field, op.Label)
}

// helmfilePath returns the path of the helmfile if path is a directory.
func (b Builder) helmfilePath(path string) (string, error) {
	info, err := b.Files.Stat(path)
	if err != nil {
		return path, err
	}
	if !info.IsDir() {
		return path, nil
	}
	for _, name := range helmfile.Names() {
		if _, err := b.Files.Stat(filepath.Join(path, name)); err == nil {
			return filepath.Join(path, name), nil
		}
	}
	return "", &helmfile.UnreadableError{Text: fmt.Sprintf("%s has no helmfile: wanted one of %v",
		path, helmfile.Names())}
}

// renderReleases renders the releases concurrently. The objects keep the order of the
// releases.
func (b Builder) renderReleases(
	ctx context.Context, o *helmfileOptions, m Manifest, file *helmfile.File,
) (content, error) {
	parts := make([]helmfilePart, len(file.Releases))
	errs := make([]error, len(file.Releases))
	var group errgroup.Group
	group.SetLimit(releasesAtOnce)
	for i, r := range file.Releases {
		group.Go(func() error {
			parts[i].Release = r
			parts[i].content, errs[i] = b.helmfileRelease(ctx, o, m, file, r)
			if errs[i] != nil {
				errs[i] = fmt.Errorf("%s:%d: release %s: %w",
					file.Path, r.Line, r.Name, markUnavailable(mask.ScrubError(errs[i], file.Secrets), IsUnavailable(errs[i])))
			}
			return nil
		})
	}
	_ = group.Wait() // errs has the errors
	if err := errors.Join(errs...); err != nil {
		return content{}, err
	}
	var partial content
	for _, part := range parts {
		partial.add(part.content)
	}
	if partial.isIncomplete { // the order and the shared objects of the releases are unknown
		return partial, nil
	}
	return b.joinReleases(o, m, file, parts)
}

func (b Builder) helmfileRelease(
	ctx context.Context, o *helmfileOptions, m Manifest, file *helmfile.File, r helmfile.Release,
) (content, error) {
	dir := filepath.Dir(file.Path)
	source, err := file.Source(r)
	if err != nil {
		return content{}, err
	}
	if source.Path != "" {
		source.Within = m.Within
	}
	list := r.Values
	for _, extra := range o.extraValueFiles {
		list = append(list, helmfile.ValuesOf{File: extra})
	}
	all := map[string]any{}
	shared := map[string]any{}
	var warnings []object.Warning
	for i, v := range list {
		values, err := v.Read(dir, b.reader(ctx, m))
		if err != nil {
			return content{}, err
		}
		if i < len(r.Values) && helmfile.HasAddress(values) {
			warnings = append(warnings, object.Warning{
				Origin: object.Origin{File: file.Path, Line: r.Line},
				Text:   "release " + r.Name + unresolvedAddress,
			})
		}
		all = chart.MergeValues(all, values)
		if i >= len(r.Values) {
			shared = chart.MergeValues(shared, values)
		}
	}
	rendered, err := b.render(ctx, release{
		name:         r.Name,
		namespace:    cmp.Or(r.Namespace, m.DefaultNamespace),
		source:       source,
		values:       all,
		sharedValues: shared,
		includeCRDs:  o.rendersCRDs(),
		kubeVersion:  o.kubeVersion,
	})
	rendered.Warnings = append(rendered.Warnings, slices.Compact(warnings)...)
	return rendered, err
}
