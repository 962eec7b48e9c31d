package input

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// WithoutFiles returns an empty tazuna.yaml, for a command that only uses records.
func (s Source) WithoutFiles() *Loaded {
	file := &config.File{Traits: config.Traits{IsBuiltIn: s.Generated != nil}}
	return &Loaded{File: file, Source: s, Selected: map[string]bool{}}
}

// add adds a selected manifest to a tazuna.yaml in memory. Its objects are those of all parts.
func (l *Loaded) add(name string, parts ...builder.Manifest) {
	spec := &l.File.Tazuna.Spec
	spec.Manifests = append(spec.Manifests, config.Manifest{Name: name, Type: parts[0].Type})
	l.Selected[name] = true
	l.IsRecorded = name != ""
	for _, m := range parts {
		m.Name = name
		m.AllowEmpty = l.Source.AllowEmpty
		m.CreateNamespace = l.Source.CreateNamespace
		l.Manifests = append(l.Manifests, m)
	}
}

func (s Source) loadChart() (*Loaded, error) {
	switch {
	case s.Chart.Name == "":
		return nil, errors.New("--chart-version and --repo need --chart")
	case len(s.Files) > 0 || s.Kustomize != "":
		return nil, errors.New("--chart can't be used with -f or -k: for a file with values, use --values")
	}
	m, err := s.Chart.Manifest()
	if err != nil {
		return nil, err
	}
	return s.loadFlags(config.Traits{RecreatesRuns: true}, m)
}

// loadFromRecord returns the manifest of a source without files, or ErrNoInput.
func (s Source) loadFromRecord() (*Loaded, error) {
	o := s.Overrides
	if !s.MayUseRecord || len(o.Images) == 0 {
		return nil, ErrNoInput
	}
	values := slices.Concat(o.Values, o.Set, o.SetString, o.SetJSON, o.SetFile, o.SetLiteral, o.Vars)
	switch {
	case len(values) > 0 || s.ImagesFrom != "" || s.CreateNamespace || s.SkipCRDs:
		return nil, fmt.Errorf("%w. Without them, --image is the only flag that can change the objects", ErrNoInput)
	case len(s.Manifests) != 1:
		return nil, fmt.Errorf("%w. To change only the image of what is deployed, name one manifest", ErrNoInput)
	}
	l, err := s.loadFlags(config.Traits{}, builder.Manifest{})
	if err != nil {
		return nil, err
	}
	l.IsFromRecord = true
	return l, nil
}

// loadGenerated returns the manifests that the caller has generated.
func (s Source) loadGenerated() *Loaded {
	l := s.WithoutFiles()
	for _, m := range s.Generated {
		l.add(m.Name, builder.Manifest{
			Type:             "yaml",
			Path:             m.Origin,
			Inline:           bytes.NewReader(m.YAML),
			DefaultNamespace: "default", // the objects have namespaces, but otherwise the record would have the namespace of the context
		})
	}
	return l
}

// loadPlainFiles joins all files of the command line in one manifest.
func (loader *Loader) loadPlainFiles(s Source) (*Loaded, error) {
	var parts []builder.Manifest
	for _, path := range s.Files {
		m := builder.Manifest{Type: "yaml", Path: path, Recursive: s.Recursive}
		if IsStream(path) {
			data, err := loader.readStream(path, inputfile.MaxBytes)
			if err != nil {
				return nil, err
			}
			m.Path = streamName(path)
			m.Inline = bytes.NewReader(data)
		} else if !strings.Contains(path, "://") {
			m.Path = filepath.Clean(path)
		}
		parts = append(parts, m)
	}
	return s.loadFlags(config.Traits{}, parts...)
}

// loadFlags returns the tazuna.yaml that -f, -k or --chart stands for. It has one manifest.
func (s Source) loadFlags(traits config.Traits, parts ...builder.Manifest) (*Loaded, error) {
	if len(s.Tags) > 0 {
		return nil, errors.New("--tags selects manifests of a tazuna.yaml and can't be used with plain objects")
	}
	if len(s.Manifests) > 1 {
		return nil, errors.New("plain objects have only one record: use one --manifest")
	}
	name := ""
	if len(s.Manifests) == 1 {
		name = s.Manifests[0]
		if err := config.CheckName(name); err != nil {
			return nil, err
		}
	}
	for _, m := range parts {
		traits.Inputs = append(traits.Inputs, m.Path)
	}
	l := s.WithoutFiles()
	l.File.Traits = traits
	l.add(name, parts...)
	return l, nil
}
