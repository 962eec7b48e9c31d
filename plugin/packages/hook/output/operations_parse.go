package output

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/filter"
)

// ParseOperations parses the operations of a hook. The data is a stream of JSON or YAML
// documents, one for each operation.
func ParseOperations(data []byte) ([]Operation, error) {
	f := newFaults(OperationsFile, yamlio.Data)
	var operations []Operation
	for i, d := range f.documents(data) {
		o := f.operation(d.Root, fmt.Sprintf("document %d", i+1))
		o.Number = i + 1
		operations = append(operations, o)
	}
	if err := f.err(); err != nil {
		return nil, err
	}
	return operations, nil
}

// verbs lists the verbs in the order of the documentation.
func verbs() []string {
	return []string{
		string(Create), string(CreateOrUpdate), string(CreateIfNotExists),
		string(Delete), string(DeleteInBackground), string(DeleteNonCascading),
		string(JQPatchVerb), string(MergePatchVerb), string(JSONPatchVerb),
	}
}

// reading is an operation that is being parsed.
type reading struct {
	*faults
	at    string
	o     Operation
	has   map[string]bool // keys in the document
	patch *yamlio.Node    // value of the patch's key
}

func (f *faults) operation(value *yamlio.Node, at string) Operation {
	r := &reading{faults: f, at: at, has: map[string]bool{}}
	before := f.Findings()
	if r.Mapping(value, at, r.fields()...) && f.Findings() == before {
		r.finish()
	}
	return r.o
}

func (r *reading) fields() []yamlio.Field {
	o := &r.o
	key := func(name string, read func(v *yamlio.Node, at string)) yamlio.Field {
		return yamlio.Field{Key: name, Read: func(v *yamlio.Node, at string) { r.has[name] = true; read(v, at) }}
	}
	text := func(name string, to *string) yamlio.Field {
		return key(name, func(v *yamlio.Node, at string) { *to = r.Text(v, at) })
	}
	return []yamlio.Field{
		key("operation", func(v *yamlio.Node, at string) { o.Verb = Verb(r.Word(v, at, verbs()...)) }),
		text("apiVersion", &o.APIVersion),
		text("kind", &o.Kind),
		text("namespace", &o.Namespace),
		text("name", &o.Name),
		text("subresource", &o.Subresource),
		key("object", func(v *yamlio.Node, at string) { o.Object = r.parseEmbedded(v, at) }),
		key("jqFilter", func(v *yamlio.Node, _ string) { r.patch = v }),
		key("mergePatch", func(v *yamlio.Node, _ string) { r.patch = v }),
		key("jsonPatch", func(v *yamlio.Node, _ string) { r.patch = v }),
		key("ignoreMissingObject", func(v *yamlio.Node, at string) { o.IgnoreMissing = r.Bool(v, at) }),
		// The spelling of module-sdk. Deckhouse's own operator rejects it.
		key("ignoreMissingObjects", func(v *yamlio.Node, at string) {
			o.IgnoreMissing = r.Bool(v, at) || o.IgnoreMissing
		}),
		key("ignoreHookError", func(v *yamlio.Node, at string) { o.IgnoreHookError = r.Bool(v, at) }),
	}
}

// parseEmbedded parses a mapping, or a string that contains one as JSON or YAML.
func (r *reading) parseEmbedded(value *yamlio.Node, at string) map[string]any {
	value = r.unpacked(value, at)
	if value == nil {
		return nil
	}
	return r.Map(value, at)
}

// unpacked parses a string as a document. It returns other values unchanged, and nil after a
// finding.
func (r *reading) unpacked(value *yamlio.Node, at string) *yamlio.Node {
	if !yamlio.IsText(value) {
		return value
	}
	inner := &yamlio.Reader{Dialect: yamlio.Data}
	root := inner.Document([]byte(r.Text(value, at)))
	if root == nil {
		err := inner.Err()
		if err == nil {
			err = errors.New("the document is empty")
		}
		r.fail(at, "parse the string: %v", err)
	}
	return root
}

// finish checks the keys for the verb, and parses the patch.
func (r *reading) finish() {
	before := r.Findings()
	needs, may := r.keysOf(r.o.Verb)
	if r.o.Verb == "" {
		r.fail(yamlio.Join(r.at, "operation"), "is missing")
		return
	}
	for _, key := range needs {
		if !r.has[key] {
			r.fail(yamlio.Join(r.at, key), "is missing: %s needs it", r.o.Verb)
		}
	}
	for _, key := range allKeys() {
		if r.has[key] && !slices.Contains(needs, key) && !slices.Contains(may, key) {
			r.fail(yamlio.Join(r.at, key), "is not a key of %s", r.o.Verb)
		}
	}
	if r.o.Creates() {
		r.identify()
		return
	}
	r.checkName()
	if r.Findings() == before {
		r.readPatch()
	}
}

func allKeys() []string {
	return []string{
		"apiVersion", "kind", "namespace", "name", "object", "jqFilter", "mergePatch", "jsonPatch",
		"ignoreMissingObject", "ignoreMissingObjects", "ignoreHookError", "subresource",
	}
}

// keysOf lists the required and the optional keys of a verb. Verbs that create objects also
// accept keys that repeat data of the object, because programs write them.
func (r *reading) keysOf(verb Verb) (needs, may []string) {
	may = []string{"subresource", "ignoreMissingObject", "ignoreMissingObjects", "ignoreHookError", "apiVersion", "namespace"}
	switch verb {
	case Create, CreateIfNotExists, CreateOrUpdate:
		return []string{"object"}, append(may, "kind", "name")
	case JQPatchVerb:
		return []string{"kind", "name", "jqFilter"}, may
	case MergePatchVerb:
		return []string{"kind", "name", "mergePatch"}, may
	case JSONPatchVerb:
		return []string{"kind", "name", "jsonPatch"}, may
	}
	return []string{"kind", "name"}, may
}

// identify takes the identity from the object to create.
func (r *reading) identify() {
	o := &r.o
	at := yamlio.Join(r.at, "object")
	if o.Object == nil {
		return
	}
	metadata, _ := o.Object["metadata"].(map[string]any)
	for _, part := range []struct {
		key    string
		in     map[string]any
		field  string
		to     *string
		needed bool
	}{
		{"apiVersion", o.Object, "apiVersion", &o.APIVersion, true},
		{"kind", o.Object, "kind", &o.Kind, true},
		{"metadata.name", metadata, "name", &o.Name, true},
		{"metadata.namespace", metadata, "namespace", &o.Namespace, false},
	} {
		text, isText := part.in[part.field].(string)
		switch {
		case part.in[part.field] != nil && !isText:
			r.fail(yamlio.Join(at, part.key), "wanted text, found %s", object.TypeName(part.in[part.field]))
		case text == "" && part.needed:
			r.fail(yamlio.Join(at, part.key), "is missing")
		case *part.to != "" && text != "" && *part.to != text:
			r.fail(yamlio.Join(r.at, part.field), "%q, but the object has %q", *part.to, text)
		case text != "":
			*part.to = text
		}
	}
	if o.Namespace != "" && metadata != nil && metadata["namespace"] == nil {
		o.Object = withKey(o.Object, "metadata", withKey(metadata, "namespace", o.Namespace))
	}
	r.checkVersion(yamlio.Join(at, "apiVersion"))
}

func (r *reading) checkName() {
	if r.has["kind"] && strings.TrimSpace(r.o.Kind) == "" {
		r.fail(yamlio.Join(r.at, "kind"), "is empty")
	}
	if r.has["name"] && strings.TrimSpace(r.o.Name) == "" {
		r.fail(yamlio.Join(r.at, "name"), "is empty")
	}
	r.checkVersion(yamlio.Join(r.at, "apiVersion"))
}

func (r *reading) checkVersion(at string) {
	if _, err := schema.ParseGroupVersion(r.o.APIVersion); err != nil {
		r.fail(at, "wanted GROUP/VERSION or VERSION, found %q", r.o.APIVersion)
	}
}

// readPatch parses the patch of the operation.
func (r *reading) readPatch() {
	at := yamlio.Join(r.at, r.patchKey())
	switch {
	case r.patch == nil: // already reported as missing
	case r.o.Verb == JQPatchVerb:
		r.o.JQ = r.jq(r.patch, at)
	case r.o.Verb == MergePatchVerb:
		r.o.MergePatch = r.parseEmbedded(r.patch, at)
	case r.o.Verb == JSONPatchVerb:
		value := r.unpacked(r.patch, at)
		if value != nil {
			r.o.JSONPatch = r.patchSteps(value, at, OpAdd, OpRemove, OpReplace, OpMove, OpCopy, OpTest)
		}
	}
}

func (r *reading) patchKey() string {
	switch r.o.Verb {
	case JQPatchVerb:
		return "jqFilter"
	case MergePatchVerb:
		return "mergePatch"
	}
	return "jsonPatch"
}

func (r *reading) jq(value *yamlio.Node, at string) *filter.Filter {
	text := r.Filled(value, at)
	if text == "" {
		return nil
	}
	f, err := filter.Compile(text)
	switch {
	case err != nil && mask.IsSecretKind(r.o.Kind):
		r.fail(at, "the filter can't be compiled")
	case err != nil:
		r.fail(at, "%v", err)
	}
	return f
}
