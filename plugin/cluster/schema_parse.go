package cluster

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// quantityName is the name of the definition of quantities on every API server.
const quantityName = "io.k8s.apimachinery.pkg.api.resource.Quantity"

// maxReferences limits chains of references, which could otherwise be endless.
const maxReferences = 32

// schemaNode holds the parts of an OpenAPI v3 schema that are needed to diff objects and check new
// ones. Its JSON form is a subset of the server's, so the same code can read the reduced copy on
// disk. A new field needs another reducedForm.
type schemaNode struct {
	Ref             string                 `json:"$ref,omitempty"`
	AllOf           []*schemaNode          `json:"allOf,omitempty"`
	Type            string                 `json:"type,omitempty"`
	Format          string                 `json:"format,omitempty"`
	Nullable        bool                   `json:"nullable,omitempty"`
	Default         any                    `json:"default,omitempty"`
	Enum            []any                  `json:"enum,omitempty"`
	Required        []string               `json:"required,omitempty"`
	Properties      map[string]*schemaNode `json:"properties,omitempty"`
	Values          *schemaNode            `json:"-"`
	RawValues       json.RawMessage        `json:"additionalProperties,omitempty"`
	Items           *schemaNode            `json:"items,omitempty"`
	ListType        string                 `json:"x-kubernetes-list-type,omitempty"`
	ListMapKeys     []string               `json:"x-kubernetes-list-map-keys,omitempty"`
	PatchStrategy   string                 `json:"x-kubernetes-patch-strategy,omitempty"`
	PatchMergeKey   string                 `json:"x-kubernetes-patch-merge-key,omitempty"`
	MapType         string                 `json:"x-kubernetes-map-type,omitempty"`
	IntOrString     bool                   `json:"x-kubernetes-int-or-string,omitempty"`
	PreserveUnknown bool                   `json:"x-kubernetes-preserve-unknown-fields,omitempty"`
	Embedded        bool                   `json:"x-kubernetes-embedded-resource,omitempty"`
	Kinds           []groupVersionKind     `json:"x-kubernetes-group-version-kind,omitempty"`
}

// groupVersionKind is the form in which definitions name their kinds.
type groupVersionKind struct {
	Group   string `json:"group"`
	Version string `json:"version"`
	Kind    string `json:"kind"`
}

// schemaDocument is the OpenAPI v3 document of one group version. Definitions are
// decoded on first use, because a run needs only a few of several hundred.
type schemaDocument struct {
	kinds       map[schema.GroupVersionKind]string
	definitions map[string]json.RawMessage
	// rehearsed lists the kinds whose update supports the parameter dryRun.
	rehearsed []groupVersionKind

	mu      sync.Mutex
	decoded map[string]*schemaNode
}

// ParseSchema returns the schema of a kind from an OpenAPI v3 document, as the server
// returns it below /openapi/v3. It returns nil without an error if the document doesn't
// have the kind.
func ParseSchema(openAPIv3JSON []byte, gvk schema.GroupVersionKind) (*Schema, error) {
	doc, err := parseDocument(openAPIv3JSON)
	if err != nil {
		return nil, err
	}
	return doc.kind(gvk), nil
}

// parseDocument splits a document into definitions and finds their kinds.
func parseDocument(data []byte) (*schemaDocument, error) {
	var raw struct {
		Paths      map[string]pathItem `json:"paths"`
		Rehearsed  []groupVersionKind  `json:"x-rehearsed"` // only in the reduced form
		Components struct {
			Schemas map[string]json.RawMessage `json:"schemas"`
		} `json:"components"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return nil, fmt.Errorf("parse OpenAPI v3 document: %w", err)
	}
	doc := newDocument(raw.Components.Schemas)
	doc.rehearsed = append(raw.Rehearsed, dryRunKinds(raw.Paths)...)
	for name, definition := range doc.definitions {
		var kinds struct {
			GVKs []groupVersionKind `json:"x-kubernetes-group-version-kind"`
		}
		if err := json.Unmarshal(definition, &kinds); err != nil {
			return nil, fmt.Errorf("parse OpenAPI v3 definition %s: %w", name, err)
		}
		// Shared types such as DeleteOptions list the kinds of all groups.
		if len(kinds.GVKs) == 1 {
			doc.kinds[schema.GroupVersionKind(kinds.GVKs[0])] = name
		}
	}
	return doc, nil
}

func newDocument(definitions map[string]json.RawMessage) *schemaDocument {
	return &schemaDocument{
		kinds:       map[schema.GroupVersionKind]string{},
		definitions: definitions,
		decoded:     map[string]*schemaNode{},
	}
}

// kind returns the schema of a kind, or nil if the document doesn't have it.
func (d *schemaDocument) kind(gvk schema.GroupVersionKind) *Schema {
	name, ok := d.kinds[gvk]
	if !ok {
		return nil
	}
	return d.resolve(&schemaNode{Ref: refPrefix + name})
}

const refPrefix = "#/components/schemas/"

// resolve follows the references and allOf of a node. It returns nil if the references
// can't be resolved.
func (d *schemaDocument) resolve(n *schemaNode) *Schema {
	s := &Schema{doc: d}
	d.collect(n, s, 0)
	if len(s.layers) == 0 {
		return nil
	}
	return s
}

func (d *schemaDocument) collect(n *schemaNode, s *Schema, depth int) {
	if n == nil || depth > maxReferences {
		return
	}
	if n.Ref != "" {
		name := strings.TrimPrefix(n.Ref, refPrefix)
		s.quantity = s.quantity || name == quantityName
		d.collect(d.definition(name), s, depth+1)
		return
	}
	s.layers = append(s.layers, n)
	for _, part := range n.AllOf {
		d.collect(part, s, depth+1)
	}
}

// definition returns a decoded definition. It returns nil if the definition can't be
// decoded. The diff then compares lists by position.
func (d *schemaDocument) definition(name string) *schemaNode {
	d.mu.Lock()
	defer d.mu.Unlock()
	if n, ok := d.decoded[name]; ok {
		return n
	}
	var n *schemaNode
	if raw, ok := d.definitions[name]; ok {
		n = decodeNode(raw)
	}
	d.decoded[name] = n
	return n
}

func decodeNode(raw json.RawMessage) *schemaNode {
	n := &schemaNode{}
	if err := utiljson.Unmarshal(raw, n); err != nil {
		return nil
	}
	n.expand()
	return n
}

// expand decodes additionalProperties, which is either a schema or a boolean. It also completes the
// types of lists.
func (n *schemaNode) expand() {
	if n == nil {
		return
	}
	n.deriveListType()
	if len(n.RawValues) > 0 && n.RawValues[0] == '{' {
		n.Values = decodeNode(n.RawValues)
	}
	n.Items.expand()
	for _, p := range n.Properties {
		p.expand()
	}
	for _, p := range n.AllOf {
		p.expand()
	}
}

// deriveListType gives a list without a type the type that the server derives from its patch
// strategy. Up to Kubernetes 1.29, containers and many other lists have only that strategy.
func (n *schemaNode) deriveListType() {
	strategy, key := n.PatchStrategy, n.PatchMergeKey
	n.PatchStrategy, n.PatchMergeKey = "", ""
	switch {
	case n.ListType != "" || !slices.Contains(strings.Split(strategy, ","), "merge"):
	case key == "":
		n.ListType = "set"
	default:
		n.ListType, n.ListMapKeys = "map", []string{key}
	}
}

// reduced encodes only the parts of the document that schemaNode reads, which is a
// tenth of the size. parseDocument can read the result.
func (d *schemaDocument) reduced() ([]byte, error) {
	out := make(map[string]*schemaNode, len(d.definitions))
	for name, raw := range d.definitions {
		n := decodeNode(raw)
		if n == nil {
			continue
		}
		if err := n.reduce(); err != nil {
			return nil, fmt.Errorf("reduce OpenAPI definition %s: %w", name, err)
		}
		out[name] = n
	}
	return json.Marshal(map[string]any{"components": map[string]any{"schemas": out}, "x-rehearsed": d.rehearsed})
}

// reduce replaces RawValues with the encoded Values, which hold only the needed parts.
func (n *schemaNode) reduce() error {
	if n == nil {
		return nil
	}
	if len(n.Kinds) > 1 {
		n.Kinds = nil
	}
	children := append([]*schemaNode{n.Items, n.Values}, n.AllOf...)
	for _, p := range n.Properties {
		children = append(children, p)
	}
	for _, child := range children {
		if err := child.reduce(); err != nil {
			return err
		}
	}
	if n.Values == nil {
		if string(n.RawValues) != "true" {
			n.RawValues = nil
		}
		return nil
	}
	var err error
	n.RawValues, err = json.Marshal(n.Values)
	return err
}
