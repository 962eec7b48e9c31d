package helmfile

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
)

// Options are the options of Parse.
type Options struct {
	// Files has the input files. nil is the disk.
	Files *git.Tree
	// Environment is the name of the environment in templates. The default is
	// "default".
	Environment string
	// Lenient turns errors about unsupported fields into warnings.
	Lenient bool
	// Vars are the variables that templates read from .Values and .StateValues.
	Vars Values
	// OnlyGotmpl makes the file a template only if its name ends in .gotmpl, as in helmfile 1.
	OnlyGotmpl bool
	// Read reads the lock file. If it is nil, there is none.
	Read func(path string) ([]byte, error)
}

// anyVersion also allows pre-releases, as Helm's --devel does.
const anyVersion = ">0.0.0-0"

// harmlessKeys lists the keys that don't change the rendered objects.
func harmlessKeys() []string {
	return []string{
		"helmBinary", "commonLabels", "labels", "wait", "waitForJobs",
		"timeout", "atomic", "cleanupOnFail", "historyMax", "force", "recreatePods",
		"verify", "keyring", "skipDeps", "disableValidation", "disableOpenAPIValidation", "missingFileHandler",
	}
}

// Parse parses the decoded text of a helmfile.
func Parse(text []byte, path string, o Options) (*File, error) {
	f := &File{Path: path, files: o.Files, CreateNamespace: true, Secrets: o.Vars.secrets(), Hidden: o.Vars.hidden}
	if o.OnlyGotmpl && !strings.HasSuffix(path, ".gotmpl") {
		text = bytes.ReplaceAll(text, []byte("{{"), []byte(`{{"{{"}}`))
	}
	missing := findMissingKeys(text, path, variables(o))
	t := config.Template{Base: newTemplate(), Variables: variables(o), ReadValue: readInlineValue}
	warnings, err := config.ReadTemplate(text, path, "a helmfile with releases", o.Lenient, t,
		func(r config.Reader, root *yamlio.Node) { parser{r, f}.root(root) })
	if err != nil {
		// A template can put any value into its own error message.
		return nil, &UnreadableError{mask.Scrub(err.Error(), f.Secrets)}
	}
	f.Warnings = append(missing, warnings...)
	for i := range f.Releases {
		r := &f.Releases[i]
		r.Context = cmp.Or(f.argsContext, r.Context, f.defaultContext)
		if r.Version == "" && *cmp.Or(r.devel, &f.devel) {
			r.Version = anyVersion
		}
	}
	f.Warnings = append(f.Warnings, f.findUnknownNeeds()...)
	return f, f.useLock(o.Read)
}

// UnreadableError reports a helmfile that the built-in engine can't read.
type UnreadableError struct{ Text string }

func (e *UnreadableError) Error() string {
	return e.Text + "\nTo render this file with the program helmfile, set helmfile.allowProgram in the manifest, or use --helmfile-program"
}

type parser struct {
	config.Reader
	file *File
}

func (p parser) root(n *yamlio.Node) {
	p.readKnownFields(n, "",
		yamlio.Field{Key: "helmDefaults", Read: p.defaults},
		p.TextField("lockFilePath", &p.file.lockPath),
		yamlio.Field{Key: "repositories", Read: func(v *yamlio.Node, at string) {
			p.List(v, at, func(v *yamlio.Node, at string) { p.repository(v, at) })
		}},
		yamlio.Field{Key: "releases", Read: func(v *yamlio.Node, at string) {
			p.List(v, at, func(v *yamlio.Node, at string) { p.release(v, at) })
		}},
	)
}

// defaults reads the defaults for Helm that matter here.
func (p parser) defaults(n *yamlio.Node, at string) {
	p.Entries(n, at, func(key, value *yamlio.Node, at string) {
		switch {
		case key.Value == "createNamespace":
			p.file.CreateNamespace = p.Bool(value, at)
		case yamlio.IsNull(value):
		case key.Value == "devel":
			p.file.devel = p.Bool(value, at)
		case key.Value == "kubeContext":
			p.file.defaultContext = p.Text(value, at)
		case key.Value == "args":
			p.file.argsContext = findContextFlag(scalarsIn(value))
			p.Warn(value, at, "the built-in engine doesn't run Helm, so only --kube-context has an effect")
		case key.Value == "postRenderer" && value.Value != "":
			p.Loose(key, at, unsupported)
		default:
			p.Warn(value, at, withoutEffect)
		}
	})
}

// unsupported is the error about a field that only the program reads.
const unsupported = "the built-in engine doesn't support this field, which may change the rendered objects"

// withoutEffect is the warning about a harmless key.
const withoutEffect = "has no effect here: it doesn't change the rendered objects"

// readKnownFields reads the given fields of a mapping. Other keys cause a warning if they are
// harmless, and otherwise an error.
func (p parser) readKnownFields(n *yamlio.Node, at string, fields ...yamlio.Field) {
	for _, key := range harmlessKeys() {
		fields = append(fields, yamlio.Field{Key: key, Read: func(v *yamlio.Node, at string) {
			p.Warn(v, at, withoutEffect)
		}})
	}
	p.Entries(n, at, func(key, value *yamlio.Node, at string) {
		for _, f := range fields {
			if f.Key == key.Value {
				if !yamlio.IsNull(value) {
					f.Read(value, at)
				}
				return
			}
		}
		p.Loose(key, at, unsupported)
	})
}

func (p parser) repository(n *yamlio.Node, at string) {
	var r Repository
	before := p.Findings()
	p.Mapping(n, at,
		yamlio.Field{Key: "name", Read: func(v *yamlio.Node, at string) { r.Name = p.Text(v, at) }},
		yamlio.Field{Key: "url", Read: func(v *yamlio.Node, at string) { r.URL = p.Text(v, at) }},
		yamlio.Field{Key: "username", Read: func(v *yamlio.Node, at string) { r.Username = p.Text(v, at) }},
		yamlio.Field{Key: "password", Read: func(v *yamlio.Node, at string) { r.Password = p.Text(v, at) }},
		yamlio.Field{Key: "oci", Read: func(v *yamlio.Node, at string) { r.OCI = p.Bool(v, at) }},
	)
	if p.Findings() > before {
		return
	}
	for _, f := range []struct{ key, value string }{{"name", r.Name}, {"url", r.URL}} {
		if f.value == "" {
			p.Missing(n, at, f.key)
		}
	}
	p.file.Repositories = append(p.file.Repositories, r)
}

func (p parser) release(n *yamlio.Node, at string) {
	r := Release{Line: p.Line(n)}
	before := p.Findings()
	p.readKnownFields(n, at,
		yamlio.Field{Key: "name", Read: func(v *yamlio.Node, at string) { r.Name = p.Text(v, at) }},
		yamlio.Field{Key: "namespace", Read: func(v *yamlio.Node, at string) { r.Namespace = p.Namespace(v, at) }},
		yamlio.Field{Key: "createNamespace", Read: func(v *yamlio.Node, at string) {
			create := p.Bool(v, at)
			r.CreateNamespace = &create
		}},
		yamlio.Field{Key: "needs", Read: func(v *yamlio.Node, at string) { r.Needs = p.Texts(v, at) }},
		yamlio.Field{Key: "devel", Read: func(v *yamlio.Node, at string) { r.devel = new(p.Bool(v, at)) }},
		yamlio.Field{Key: "kubeContext", Read: func(v *yamlio.Node, at string) {
			r.Context = p.Text(v, at) // a lenient run must not apply the release elsewhere
			p.Loose(v, at, "the built-in engine doesn't support a context for each release")
		}},
		yamlio.Field{Key: "chart", Read: func(v *yamlio.Node, at string) { r.Chart = p.Text(v, at) }},
		yamlio.Field{Key: "version", Read: func(v *yamlio.Node, at string) { r.Version = p.Text(v, at) }},
		yamlio.Field{Key: "values", Read: func(v *yamlio.Node, at string) {
			p.List(v, at, func(v *yamlio.Node, at string) { r.Values = append(r.Values, p.values(v, at)) })
		}},
	)
	if p.Findings() > before {
		return
	}
	for _, f := range []struct{ key, value string }{{"name", r.Name}, {"chart", r.Chart}} {
		if f.value == "" {
			p.Missing(n, at, f.key)
		}
	}
	p.file.Releases = append(p.file.Releases, r)
}
