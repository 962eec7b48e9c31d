package config

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Environment is an entry of spec.environments.
type Environment struct {
	Name string
	// Context and Namespace are the defaults of --context and -n. They may be empty.
	Context, Namespace string
	// RecordNamespace replaces that of the file. It may be empty.
	RecordNamespace string
	// Cluster is the UID of the namespace kube-system in the only allowed cluster. It may be empty.
	Cluster string
	// Vars are the variables for templates.
	Vars map[string]any

	guard guard
}

// Environments returns the environments of a tazuna.yaml in the order of the file. It needs no
// selected environment, and reports no mistakes: Load does that.
func Environments(data []byte) []Environment {
	return (&loader{file: &File{}}).previewEnvironments(data, "")
}

// Accepts reports whether -e may name an environment for a tazuna.yaml. A file without environments
// accepts every name.
func Accepts(data []byte, name string) bool {
	all := (&loader{file: &File{}, options: LoadOptions{Environment: name}}).previewEnvironments(data, "")
	_, found := FindEnvironment(all, name)
	return len(all) == 0 || found
}

// previewEnvironments reads spec.environments before templates need their variables.
func (l *loader) previewEnvironments(data []byte, path string) []Environment {
	if !bytes.Contains(data, []byte("environments")) {
		return nil
	}
	d := &document{
		Reader: Reader{Reader: &yamlio.Reader{File: path, Lenient: true}, Dir: filepath.Dir(path)},
		loader: l,
	}
	lookUp := noLookUp
	if l.file.States != nil {
		lookUp = l.lookUp
	}
	base := plainTemplate().Funcs(stateFunctions(lookUp, func(string, string) {}))
	text, _ := d.Reader.expand(data, base, variables{Environment: l.options.Environment}, dropVars)
	n := d.Lookup(d.document([]byte(text), ""), "spec", "environments")
	if n != nil {
		return d.environments(n, "")
	}
	l.previewFaults = d.Faults
	return nil
}

// readVars sets the variables of the selected environment.
func (l *loader) readVars(data []byte, path string) {
	l.declared = l.previewEnvironments(data, path)
	if e, ok := FindEnvironment(l.declared, l.options.Environment); ok {
		l.vars = overrideVars(e.Vars, l.options.Vars)
	}
}

// Names returns the names of environments.
func Names(all []Environment) []string {
	var names []string
	for _, e := range all {
		names = append(names, e.Name)
	}
	return names
}

// environments reads the entries of environments in the order of the file.
func (d *document) environments(n *yamlio.Node, at string) []Environment {
	var all []Environment
	d.Entries(n, at, func(key, value *yamlio.Node, at string) {
		if strings.TrimSpace(key.Value) == "" {
			d.Found(key, at, "the name of an environment is empty")
		}
		e := Environment{Name: key.Value, guard: guard{File: d.File, Line: d.Line(key), Environment: key.Value}}
		readNamespace := d.namespace
		if e.IsPattern() && !e.matches(d.loader.options.Environment) { // its templates have got another name
			readNamespace = d.Text
		}
		if !yamlio.IsNull(value) {
			d.guardedMapping(value, at, &e.guard, []yamlio.Field{
				d.rootField("context", func(v *yamlio.Node, at string) { e.Context = d.Text(v, at) }),
				d.rootField("namespace", func(v *yamlio.Node, at string) { e.Namespace = readNamespace(v, at) }),
				d.rootField("recordNamespace", func(v *yamlio.Node, at string) {
					e.RecordNamespace = readNamespace(v, at)
				}),
				d.rootField("cluster", func(v *yamlio.Node, at string) { e.Cluster = d.Filled(v, at) }),
				d.rootField("vars", func(v *yamlio.Node, at string) { e.Vars = d.vars(v, at) }),
			})
		}
		all = append(all, e)
	})
	return all
}

// rootField returns a field that an included file must not have. Ignoring it could send the objects
// to the wrong cluster.
func (d *document) rootField(key string, read func(n *yamlio.Node, at string)) yamlio.Field {
	if d.within != nil {
		read = func(n *yamlio.Node, at string) {
			d.Found(n, at, "can't be set in an included file: set it in %s", d.within.File)
		}
	}
	return yamlio.Field{Key: key, Read: read}
}

// chooseGuard returns the guard for an environment. It keeps that of the file unless it says where it runs.
func (d *document) chooseGuard(e Environment, ofFile guard) guard {
	root, _ := FindEnvironment(d.loader.declared, d.loader.options.Environment) // an included file names no cluster
	g := ofFile
	if e.guard.isSet || root.Context != "" || root.Cluster != "" {
		g = e.guard
	}
	g.Mode = cmp.Or(e.guard.Mode, ofFile.Mode, MatchOr)
	return g
}

// selectEnvironment selects the environment of -e. g has the patterns of the file.
func (d *document) selectEnvironment(n *yamlio.Node, at string, g guard, all []Environment) {
	asked := d.loader.options.Environment
	e, found := FindEnvironment(all, asked)
	if found {
		g = d.chooseGuard(e, g)
	}
	g.Mode = cmp.Or(g.Mode, MatchOr)
	if g.isSet {
		d.loader.file.guards = append(d.loader.file.guards, g)
	}
	if d.within != nil {
		return
	}
	d.loader.file.Declared = all
	s := &d.loader.file.Tazuna.Spec
	s.ContextMatches = g.Patterns
	s.ContextMatchMode = g.Mode
	s.Environments = Names(all)
	switch {
	case found:
		d.loader.file.Environment = e
	case asked != "" && len(all) > 0: // a misspelt environment would disable its guards
		d.Found(n, yamlio.Join(at, "environments"), "%s", describeUnknown(asked, all))
	case asked != "": // older files without environments only use -e in templates
		d.Loose(n, yamlio.Join(at, "environments"), "%s", describeUnknown(asked, all))
	}
}

func describeUnknown(asked string, all []Environment) string {
	return "-e names the unknown environment " + strconv.Quote(asked) + wording.DidYouMean(asked, Names(all))
}

// SuggestEnvironment joins errors. If a template of the file depends on -e and the flag is missing, the result
// begins with that likely cause, and has only the first error.
func (f *File) SuggestEnvironment(failures ...error) error {
	err := errors.Join(failures...)
	if err == nil || !f.lacksEnvironment {
		return err
	}
	advice := "-e NAME"
	names := f.Tazuna.Spec.Environments
	if len(names) > 0 {
		advice = "-e with one of " + strings.Join(names, ", ")
	}
	err = fmt.Errorf("%s depends on the environment: use %s\nwithout -e: %w", f.Path, advice, failures[0])
	if len(failures) > 1 {
		err = fmt.Errorf("%w\nand %s", err, wording.Count(len(failures)-1, "more error"))
	}
	return &NoEnvironmentError{Err: err}
}

// NoEnvironmentError means that a file can't be used without -e.
type NoEnvironmentError struct{ Err error }

func (e *NoEnvironmentError) Error() string { return e.Err.Error() }

func (e *NoEnvironmentError) Unwrap() error { return e.Err }

// WithoutEnvironment returns the file without the context, the namespaces and the guards of the selected environment.
func (f *File) WithoutEnvironment() *File {
	bare := *f
	bare.Environment = Environment{}
	bare.guards = slice.Filter(f.guards, func(g guard) bool { return g.Environment == "" })
	return &bare
}

// LastingEnvironments returns the environments of a tazuna.yaml that aren't patterns. The templates in each
// get its own name.
func LastingEnvironments(data []byte) []Environment {
	all := slices.DeleteFunc(Environments(data), Environment.IsPattern)
	for i, e := range all {
		expanded := (&loader{file: &File{}, options: LoadOptions{Environment: e.Name}}).previewEnvironments(data, "")
		if own, found := FindEnvironment(expanded, e.Name); found {
			all[i] = own
		}
	}
	return all
}
