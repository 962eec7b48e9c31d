package config

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"text/template"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
)

// stateTime limits the download of a state for a template.
const stateTime = 2 * time.Minute

// stateFunctions returns the functions of templates. It calls inserted for each string that tfstate
// inserts as it is.
func stateFunctions(
	lookUp func(name, address string) (any, error), inserted func(address, text string),
) template.FuncMap {
	return template.FuncMap{
		"tfstate": func(name, address any) (string, error) {
			value, err := lookUp(fmt.Sprint(name), fmt.Sprint(address))
			if text, ok := value.(string); ok {
				inserted(fmt.Sprint(address), text)
			}
			return tfstate.Text(value), err
		},
		"tfstateJSON": func(name, address any) (string, error) {
			value, err := lookUp(fmt.Sprint(name), fmt.Sprint(address))
			return tfstate.JSON(value), err
		},
	}
}

func (l *loader) lookUp(name, address string) (any, error) {
	ctx, cancel := context.WithTimeout(context.Background(), stateTime)
	defer cancel()
	value, err := l.file.States.Lookup(ctx, name, address)
	if errors.As(err, new(tfstate.ReadError)) {
		l.hasUnreadState = true
	}
	return value, err
}

// markUnreadState restores the type of a failed read, because findings only keep its text.
func (l *loader) markUnreadState(err error) error {
	if l.hasUnreadState {
		return tfstate.ReadError{Err: err}
	}
	return err
}

func noLookUp(_, _ string) (any, error) { return "", nil }

// readStates reads spec.tfstates before templates need them. Lookups are empty in this pass.
func (l *loader) readStates(data []byte, path string) {
	if !bytes.Contains(data, []byte("tfstates")) {
		return
	}
	d := &document{Reader: Reader{
		Reader: &yamlio.Reader{File: path, Lenient: l.options.Lenient},
		Dir:    filepath.Dir(path),
	}}
	empty := stateFunctions(noLookUp, func(string, string) {})
	text, _ := d.Reader.expand(data, plainTemplate().Funcs(empty), l.variables(), allowMissingVars)
	states := d.Lookup(d.document([]byte(text), ""), "spec", "tfstates")
	if states != nil {
		l.file.States = &tfstate.States{Files: l.options.Files, Run: l.options.Run, Sources: d.states(states, "")}
	} // the second pass reports all mistakes
}

// hideSensitive masks sensitive values of states in all findings.
func (l *loader) hideSensitive() {
	secrets := l.file.States.Secrets()
	for _, list := range [][]yamlio.Finding{l.findings, l.warnings} {
		for i := range list {
			list[i].Text = secrets.Scrub(list[i].Text)
		}
	}
}

func (d *document) states(n *yamlio.Node, at string) []tfstate.Source {
	if d.within != nil {
		d.Loose(n, at, "has no effect in an included file: declare states in %s", d.within.File)
	}
	var all []tfstate.Source
	d.List(n, at, func(n *yamlio.Node, at string) {
		s := tfstate.Source{}
		of := ""
		d.Mapping(n, at, d.TextField("name", &s.Name), yamlio.Field{
			Key:  "backend",
			Read: func(v *yamlio.Node, at string) { of = d.backend(v, at, &s) },
		})
		switch {
		case s.Name == "" || slices.ContainsFunc(all, func(other tfstate.Source) bool { return other.Name == s.Name }):
			d.Found(n, at, "wanted a unique name")
		case of == "local" && s.Path != "" && s.Bucket == "", of == "s3" && s.Bucket != "" && s.Key != "" && s.Path == "":
		default:
			d.Found(n, yamlio.Join(at, "backend"), "wanted type local with local.path, or type s3 with s3.bucket and s3.key")
		}
		all = append(all, s)
	})
	return all
}

// backend reads the location of a state and returns its type.
func (d *document) backend(n *yamlio.Node, at string, s *tfstate.Source) (of string) {
	d.Mapping(n, at, []yamlio.Field{
		{Key: "type", Read: func(v *yamlio.Node, at string) { of = d.OneOf(v, at, "local", "s3") }},
		{Key: "local", Read: func(v *yamlio.Node, at string) { d.Mapping(v, at, d.TextField("path", &s.Path)) }},
		{Key: "s3", Read: func(v *yamlio.Node, at string) {
			d.Mapping(v, at, d.TextField("bucket", &s.Bucket), d.TextField("key", &s.Key), d.TextField("region", &s.Region),
				d.TextField("profile", &s.Profile), d.TextField("endpoint", &s.Endpoint),
				d.TextField("workspace", &s.Workspace), d.TextField("workspaceKeyPrefix", &s.WorkspacePrefix),
				yamlio.Field{Key: "usePathStyle", Read: func(v *yamlio.Node, at string) {
					if d.Bool(v, at) {
						d.Warn(v, at, "has no effect: the aws program uses its own setting s3.addressing_style")
					}
				}})
		}},
	}...)
	s.Path = d.join(s.Path)
	return of
}
