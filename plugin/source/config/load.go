package config

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"text/template"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// Load reads the tazuna.yaml at path and its included files. It returns all errors in
// their content as one *yamlio.Error.
func Load(path string, o LoadOptions) (*File, error) {
	data, err := o.withDefaults().ReadText(path)
	if err != nil {
		return nil, fmt.Errorf("read tazuna file: %w", err)
	}
	return Parse(data, path, o)
}

// Parse does the same as Load for text that the caller has read with inputfile.ReadText. path
// appears in messages, and relative paths in the content are joined with its directory.
func Parse(data []byte, path string, o LoadOptions) (*File, error) {
	l, err := load(data, path, o)
	if err != nil {
		return nil, l.file.SuggestEnvironment(l.markUnreadState(err))
	}
	for i := range l.file.Tazuna.Spec.Providers {
		l.file.Tazuna.Spec.Providers[i].Files = o.Files
	}
	yamlio.SortFindings(l.warnings)
	l.file.Warnings = l.warnings
	for _, m := range l.manifests {
		l.file.Tazuna.Spec.Manifests = append(l.file.Tazuna.Spec.Manifests, m.Manifest)
	}
	return l.file, nil
}

// load reads a file and then checks names and dependencies, which needs the whole
// content.
func load(data []byte, path string, o LoadOptions) (*loader, error) {
	l := &loader{
		options: o.withDefaults(),
		file:    &File{Path: path, Traits: newFileTraits(path), Environment: Environment{Name: o.Environment}},
	}
	l.readVars(data, path)
	l.readStates(data, path)
	if l.file.States != nil {
		l.readVars(data, path) // variables may locate a state, and may come from one
	}
	l.file.Tazuna.Spec.Environments = Names(l.declared)
	l.document(data, path, nil)
	l.names()
	l.dependencies()
	l.hideSensitive()
	return l, yamlio.NewError(l.findings)
}

func (o LoadOptions) withDefaults() LoadOptions {
	if o.ReadText == nil {
		o.ReadText = o.Files.ReadText
	}
	if o.Exists == nil {
		o.Exists = o.Files.Exists
	}
	return o
}

// loader collects the content of a file and its included files.
type loader struct {
	options            LoadOptions
	file               *File
	manifests          []*entry
	findings, warnings []yamlio.Finding
	// parallel maps the name of an entry of type parallel to the names of its children.
	// Other manifests may depend on the entry.
	parallel map[string][]string
	// declared are the environments, and vars the variables of the selected one.
	declared []Environment
	vars     map[string]any
	// previewFaults are the mistakes that keep the environments from being read.
	previewFaults []yamlio.Finding
	// hasUnreadState is set if a template needs a Terraform state that can't be read.
	hasUnreadState bool
}

// document reads one file. within is the including file, or nil for the root.
func (l *loader) document(data []byte, path string, within *document) {
	d := &document{
		Reader: Reader{Reader: &yamlio.Reader{File: path, Lenient: l.options.Lenient}, Dir: filepath.Dir(path)},
		loader: l,
		within: within,
	}
	root := d.expand(data)
	if root != nil {
		d.root(root)
	}
	// The findings of included files are already in the lists. They follow the findings
	// of this file.
	l.findings = append(d.Reader.Faults, l.findings...)
	l.warnings = append(d.Reader.Warnings, l.warnings...)
}

// document is one file during reading.
type document struct {
	Reader
	loader *loader
	within *document
}

// expand executes the file as a template and returns the root of its document. It
// returns nil if there is a finding.
func (d *document) expand(data []byte) *yamlio.Node {
	uses := newVarUses(d.loader.vars, d.loader.options.Environment)
	functions := stateFunctions(d.loader.lookUp, func(address, text string) { uses.stateTexts[text] = address })
	t := Template{Base: plainTemplate().Funcs(functions), Variables: d.loader.variables(), ReadValue: readInlineValue}
	text, ok := d.expandChecked(data, t, uses, allowMissingVars)
	if d.loader.options.Environment == "" && environmentUse.Match(data) {
		d.loader.file.lacksEnvironment = true
	}
	if !ok && d.within == nil && len(d.loader.previewFaults) > 0 {
		d.Faults = d.loader.previewFaults[:1]
	} else if !ok {
		last := &d.Faults[len(d.Faults)-1]
		last.Text = d.loader.explainMissingVar(last.Text)
	}
	if d.Findings() > 0 {
		return nil
	}
	return d.Reader.document([]byte(text), "a Tazuna document with a spec")
}

func (l *loader) variables() variables {
	return variables{Environment: l.options.Environment, Vars: l.vars}
}

// expand executes the text as a template. ok is false if there is a finding.
func (r Reader) expand(
	data []byte, base *template.Template, variables any, rewrites ...rewrite,
) (text string, ok bool) {
	marked, ok := r.execute(data, base, variables, rewrites...)
	text, r.Lines = takeMarks(marked)
	return text, ok
}

// execute is expand, but leaves the marks of lines in the result.
func (r Reader) execute(
	data []byte, base *template.Template, variables any, rewrites ...rewrite,
) (marked string, ok bool) {
	if line, err := inputfile.CheckEncoding(data); err != nil {
		r.FoundAt(line, "", "%v", err)
		return "", false
	}
	marked, err := execute(string(data), base, variables, rewrites...)
	if err != nil {
		line, text := templateError(err)
		r.FoundAt(line, "", "%s", text)
		return "", false
	}
	return marked, true
}

// document parses the text and returns the root of its only document. It returns nil if
// there is a finding. expected describes the content for messages.
func (r Reader) document(data []byte, expected string) *yamlio.Node {
	before := r.Findings()
	root := r.Document(data)
	if root == nil && r.Findings() == before {
		r.FoundAt(0, "", "the file is empty: wanted %s", expected)
	}
	return root
}

func (d *document) root(n *yamlio.Node) {
	t := &Tazuna{}
	hasSpec := false
	if d.within == nil {
		t = &d.loader.file.Tazuna
	}
	before := d.Findings()
	d.Mapping(n, "", []yamlio.Field{
		{Key: "apiVersion", Read: func(v *yamlio.Node, at string) { t.APIVersion = d.constant(v, at, APIVersion) }},
		{Key: "kind", Read: func(v *yamlio.Node, at string) { t.Kind = d.constant(v, at, Kind) }},
		{Key: "spec", Read: func(v *yamlio.Node, at string) { hasSpec = true; d.spec(v, at) }},
	}...)
	if !hasSpec && d.Findings() == before {
		d.Missing(n, "", "spec")
	}
}

// constant reads a text that only has one valid value.
func (r Reader) constant(n *yamlio.Node, at, want string) string {
	value := r.Text(n, at)
	if value != "" && value != want {
		r.Found(n, at, "wanted %s, found %s", want, strconv.Quote(value))
	}
	return value
}

// spec reads the spec of a file. The manifests of an included file replace the entry
// that includes it. All its other content is added to the root's.
func (d *document) spec(n *yamlio.Node, at string) {
	s := &d.loader.file.Tazuna.Spec
	g := guard{File: d.File}
	var environments []Environment
	d.guardedMapping(n, at, &g, []yamlio.Field{
		{Key: "minimumSupportedTazunaVersion", Read: func(v *yamlio.Node, at string) { d.Text(v, at) }}, // that of the original tool
		{Key: "project", Read: d.project},
		{Key: "environments", Read: func(v *yamlio.Node, at string) { environments = d.environments(v, at) }},
		{Key: "manifests", Read: func(v *yamlio.Node, at string) { d.List(v, at, d.entry) }},
		{Key: "tfstates", Read: func(v *yamlio.Node, at string) { d.states(v, at) }},
		d.rootField("recordNamespace", func(v *yamlio.Node, at string) { s.RecordNamespace = d.namespace(v, at) }),
		{Key: "rules", Read: d.rules},
		{Key: "removeAdded", Read: d.removeAdded},
		{Key: "restartStale", Read: d.restartStale},
		{Key: "secretHistory", Read: d.secretHistory},
		{Key: "keepImages", Read: d.keepImages},
		{Key: "failOn", Read: d.failOn},
		{Key: "tests", Read: func(v *yamlio.Node, at string) { s.Tests = append(s.Tests, d.Tests(v, at)...) }},
		{Key: "providers", Read: func(v *yamlio.Node, at string) { d.providers(v, at) }},
	})
	d.selectEnvironment(n, at, g, environments)
}

// project reads the project name, which distinguishes this file from other files for
// the same cluster.
func (d *document) project(n *yamlio.Node, at string) {
	name := d.Text(n, at)
	problems := content.IsLabelValue(name)
	if len(problems) > 0 {
		d.Found(n, at, "%s isn't a valid label value: %s", strconv.Quote(name), strings.Join(problems, "; "))
		return
	}
	if d.within != nil {
		d.Warn(n, at, "has no effect in an included file: set the project in %s", d.within.File)
		return
	}
	d.loader.file.Tazuna.Spec.Project = name
}
