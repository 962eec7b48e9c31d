package helmfile

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Program renders a helmfile with the installed program helmfile.
type Program struct {
	Run func(ctx context.Context, name string, args ...string) ([]byte, error)
	// Path is a helmfile, or a directory of helmfiles.
	Path, Environment string
	Vars              Values
	// Flags are further flags for "helmfile template".
	Flags []string
	// Encrypted is called for each file under "secrets", before anything is rendered.
	Encrypted func(path string) error
}

// Rendered is the output for one release.
type Rendered struct {
	Release
	// Files maps templates to their output.
	Files map[string]string
}

// Render renders all releases. Its temporary files are in a private directory.
func (p Program) Render(ctx context.Context) (all []Rendered, err error) {
	dir, err := os.MkdirTemp("", "tazuna-helmfile-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	vars, err := json.Marshal(p.Vars.all)
	if err := cmp.Or(err, os.WriteFile(filepath.Join(dir, "vars.yaml"), vars, 0o600)); err != nil {
		return nil, err
	}
	releases, err := p.releases(ctx, dir)
	if err != nil {
		return nil, err
	}
	out := filepath.Join(dir, "out")
	_, err = p.run(ctx, dir, "template", append(p.Flags, "--output-dir="+out, "--output-dir-template={{.OutputDir}}/{{.Release.Namespace}}@{{.Release.Name}}")...)
	if err != nil {
		return nil, err
	}
	return collect(os.DirFS(out), releases)
}

func (p Program) run(ctx context.Context, dir, command string, flags ...string) ([]byte, error) {
	args := []string{command, "--file=" + p.Path, "--environment=" + cmp.Or(p.Environment, "default"), "--quiet", "--no-color"}
	if len(p.Vars.all) > 0 {
		args = append(args, "--state-values-file="+filepath.Join(dir, "vars.yaml"))
	}
	out, err := p.Run(ctx, "helmfile", append(args, flags...)...)
	if err != nil {
		return nil, errors.New(object.Scrub(err.Error(), p.Vars.secrets()))
	}
	return out, nil
}

// part has the fields that matter here of a release, of helmDefaults or of an environment.
type part struct {
	Name, Namespace, PostRenderer string
	CreateNamespace               *bool
	Secrets                       []any
}

// releases asks the program for the releases of the helmfile and of those that it includes.
func (p Program) releases(ctx context.Context, dir string) ([]Release, error) {
	out, err := p.run(ctx, dir, "build")
	if err != nil {
		return nil, err
	}
	var all []Release
	for _, document := range bytes.Split(out, []byte("---\n#  Source: "))[1:] {
		source, text, _ := bytes.Cut(document, []byte("\n"))
		var state struct {
			HelmDefaults part
			Releases     []part
			Environments map[string]part
		}
		if yaml.Unmarshal(text, &state) != nil { // its error may quote a value
			return nil, fmt.Errorf(`the output of "helmfile build" for %s can't be read`, source)
		}
		for _, one := range append(state.Releases, state.HelmDefaults, state.Environments[cmp.Or(p.Environment, "default")]) {
			if err := p.inspect(one, string(source)); err != nil {
				return nil, err
			}
		}
		for _, r := range state.Releases {
			all = append(all, Release{Name: r.Name, Namespace: r.Namespace, CreateNamespace: cmp.Or(r.CreateNamespace, state.HelmDefaults.CreateNamespace)})
		}
	}
	return all, nil
}

func (p Program) inspect(one part, source string) error {
	if one.PostRenderer != "" { // Helm skips it when it writes files
		return fmt.Errorf("%s: postRenderer isn't supported: use strategicMergePatches or jsonPatches", source)
	}
	for _, entry := range one.Secrets {
		pattern, isPath := entry.(string)
		if !isPath || strings.Contains(pattern, "://") {
			return fmt.Errorf("%s: secrets: wanted paths of local files, so that their values can be masked", source)
		}
		if !filepath.IsAbs(pattern) {
			pattern = filepath.Join(filepath.Dir(source), pattern)
		}
		paths, err := filepath.Glob(pattern)
		for _, path := range paths {
			err = errors.Join(err, p.Encrypted(path))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// collect reads the files below NAMESPACE@RELEASE. A disabled release has none.
func collect(out fs.FS, releases []Release) ([]Rendered, error) {
	var all []Rendered
	err := fs.WalkDir(out, ".", func(path string, entry fs.DirEntry, err error) error {
		top, file, inside := strings.Cut(path, "/")
		switch {
		case path == ".":
			return nil // missing if all releases are disabled
		case err != nil:
			return err
		case !inside:
			namespace, name, _ := strings.Cut(top, "@")
			at := slices.IndexFunc(releases, func(r Release) bool { return r.Name == name && cmp.Or(r.Namespace, namespace) == namespace })
			if at < 0 {
				return fmt.Errorf(`"helmfile build" doesn't list the release %s: install helmfile 1.0 or newer`, name)
			}
			all = append(all, Rendered{Release{Name: name, Namespace: namespace, CreateNamespace: releases[at].CreateNamespace}, map[string]string{}})
		case !entry.IsDir():
			data, err := fs.ReadFile(out, path)
			all[len(all)-1].Files[file] = string(data)
			return err
		}
		return nil
	})
	return all, err
}
