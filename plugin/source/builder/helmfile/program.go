package helmfile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
)

// firstWithPostRenderer is the first helmfile that runs a post-renderer when Helm 3 writes files.
const firstWithPostRenderer = "1.4.5"

// Program renders a helmfile with the installed program helmfile.
type Program struct {
	Run secretsource.Command
	// Path is the absolute path of a helmfile, or of a directory of helmfiles.
	Path, Environment string
	// Namespace is the namespace of releases that name none.
	Namespace    string
	Vars         Values
	Capabilities Capabilities
	// IncludeCRDs renders crds/ of the charts, even if a post-renderer mixes them with the other objects.
	IncludeCRDs bool
	// ValuesFiles are merged over the values of every release.
	ValuesFiles []string
	// Values are texts that are merged after ValuesFiles. Set has the arguments for Helm's --set.
	Values [][]byte
	Set    []string
	// Read reads a file, and decrypts it if it is encrypted with SOPS.
	Read func(path string) ([]byte, error)

	// dir is the private directory for all temporary files, including those of helmfile.
	dir string
}

// Render renders all releases. secrets are the values that helmfile may have fetched from a secret
// store. The caller must mask them.
func (p Program) Render(ctx context.Context) (all []Rendered, secrets []string, err error) {
	p.dir, err = os.MkdirTemp("", "tazuna-helmfile-")
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(p.dir)) }()
	in := newInputs(p)
	states, err := p.buildStates(ctx, in)
	if err != nil {
		return nil, nil, err
	}
	if err := p.checkPostRenderer(ctx, states); err != nil {
		return nil, nil, err
	}
	reads := p.readSetValues(ctx, states)
	all, err = p.template(ctx, in, states)
	if err != nil {
		return all, nil, err
	}
	if !in.fetchesSecrets() {
		return all, nil, nil
	}
	secrets, err = p.confirmSetValues(ctx, reads, all)
	if err != nil {
		return all, nil, err
	}
	fetched, err := p.fetchedValues(in, states, all)
	return all, append(secrets, fetched...), err
}

// template runs "helmfile template". It leaves the values files that helmfile generates in valuesDir.
func (p Program) template(ctx context.Context, in *inputs, states []state) ([]Rendered, error) {
	out := filepath.Join(p.dir, "out")
	releases := p.listReleases(states)
	flags, err := p.capabilityFlags(states, releases)
	if err != nil {
		return nil, err
	}
	flags = append(flags, "--skip-cleanup", "--output-dir="+out, "--output-dir-template="+outputTemplate(releases))
	if p.IncludeCRDs || !slices.ContainsFunc(states, state.hasPostRenderer) {
		flags = append(flags, "--include-crds")
	}
	values, err := p.valueFlags()
	if err != nil {
		return nil, err
	}
	if _, err := p.runOnFile(ctx, in, "template", append(flags, values...)...); err != nil {
		return nil, err
	}
	return collect(os.DirFS(out), releases)
}

// valueFlags writes the values for all releases to files, and returns the flags that pass them.
func (p Program) valueFlags() (flags []string, err error) {
	var texts [][]byte
	for _, file := range p.ValuesFiles {
		data, err := p.Read(file)
		if err != nil {
			return nil, fmt.Errorf("read values: %w", err)
		}
		texts = append(texts, data)
	}
	for i, data := range append(texts, p.Values...) {
		plain := filepath.Join(p.dir, fmt.Sprintf("extra-%d.yaml", i))
		if err := os.WriteFile(plain, data, 0o600); err != nil {
			return nil, err
		}
		flags = append(flags, "--values="+plain)
	}
	for _, argument := range p.Set {
		flags = append(flags, "--set="+argument)
	}
	return flags, nil
}

func (p Program) valuesDir() string { return filepath.Join(p.dir, "values") }

func (p Program) environment() string { return cmp.Or(p.Environment, "default") }

// runOnFile runs a command of helmfile on the user's file.
func (p Program) runOnFile(ctx context.Context, in *inputs, command string, flags ...string) ([]byte, error) {
	args := []string{command, "--file=" + p.Path, "--environment=" + p.environment(), "--quiet", "--no-color"}
	if len(p.Vars.all) > 0 {
		file := filepath.Join(p.dir, "vars.yaml")
		vars, err := json.Marshal(p.Vars.all)
		if err != nil {
			return nil, err
		}
		if err := os.WriteFile(file, vars, 0o600); err != nil {
			return nil, err
		}
		args = append(args, "--state-values-file="+file)
	}
	out, err := p.run(ctx, secretsource.Process{}, append(args, flags...)...)
	var failed *secretsource.ExitError
	switch {
	case errors.As(err, &failed) && in.fetchesSecrets():
		return nil, fmt.Errorf("helmfile failed, and its message is hidden because it may quote fetched secrets. To read it, run: helmfile %s",
			strings.Join(args[:3], " "))
	case err != nil:
		return nil, errors.New(mask.Scrub(err.Error(), p.Vars.secrets()))
	}
	return out, nil
}

func (p Program) run(ctx context.Context, process secretsource.Process, args ...string) ([]byte, error) {
	process.Env = []string{
		"HELM_NAMESPACE=" + p.Namespace, "HELMFILE_UPGRADE_NOTICE_DISABLED=true",
		"HELMFILE_TEMPDIR=" + p.valuesDir(), "TMPDIR=" + p.dir, "TMP=" + p.dir,
	}
	return p.Run(secretsource.WithProcess(ctx, process), "helmfile", args...)
}

// checkPostRenderer refuses a version of helmfile that may skip a post-renderer silently.
func (p Program) checkPostRenderer(ctx context.Context, states []state) error {
	at := slices.IndexFunc(states, state.hasPostRenderer)
	if at < 0 {
		return nil
	}
	out, err := p.run(ctx, secretsource.Process{}, "--version")
	if err != nil {
		return err
	}
	version, err := semver.NewVersion(strings.TrimSpace(strings.TrimPrefix(string(out), "helmfile version ")))
	if err != nil || version.LessThan(semver.MustParse(firstWithPostRenderer)) {
		return fmt.Errorf("%s: postRenderer needs helmfile %s or newer, found %q",
			states[at].source, firstWithPostRenderer, strings.TrimSpace(string(out)))
	}
	return nil
}
