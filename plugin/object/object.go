package object

import (
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Object is an object that was built from files or read from a cluster.
type Object struct {
	// Body is a JSON value. Maps are map[string]any and lists are []any. Numbers are
	// int64 if they fit, and otherwise json.Number. It never contains a float64.
	Body map[string]any
	// Origin is the position where the object is written. It is empty for an object
	// from a cluster.
	Origin Origin
	// Source is the text in which the object is written. It is nil if that text isn't a
	// file, for example if it is the output of a template.
	Source Source
	// DefaultNamespace is used if the kind is namespaced and the object has no namespace. For
	// objects of a chart, it is the release's namespace. If it is empty, the run decides.
	DefaultNamespace string
	// ScopeUnknown is set without a cluster for an object without a namespace, whose kind may have one.
	ScopeUnknown bool
	// IfMissing is set for an object that must exist and may belong to others, such as
	// the Namespace of a helmfile's release. Any other object of that name replaces it.
	IfMissing bool
	// Generated is set for an object of a chart that has other values in each rendering. It is nil
	// unless the build was asked to find them.
	Generated *Generated
}

// Generated describes the values of an object that come from random numbers or from the time.
type Generated struct {
	// Paths has the fields, by keys and by indexes of lists.
	Paths [][]any
	// Sample is the body with constants instead of random values and the time.
	Sample map[string]any
	// Inputs is a hash of the chart and its values, which could confirm a guessed secret. So could a
	// hash of Sample if IsSampleSecret is set.
	Inputs         string
	IsSampleSecret bool
}

// Source is the text in which an object is written.
type Source interface {
	// Line returns the line of a field with a value in the file.
	Line(path Path, value any) int
}

// Position returns the position of a field as FILE:LINE, or FILE if no line is known. If
// the object is written without the field, or with another value, the line is that of the
// closest mapping or list around it.
func (o Object) Position(path Path) string {
	if o.Source == nil {
		return o.Origin.File
	}
	return o.Origin.File + ":" + strconv.Itoa(o.Source.Line(path, path.In(o.Body)))
}

// Origin is a position in an input.
type Origin struct {
	File     string // path as the caller passed it, "-", or another name of the input
	Document int    // counted from 1; 0 if unknown
	Line     int    // line in the file, counted from 1; 0 if unknown
}

// String returns a text such as "a.yaml: document 2, line 14", without unknown parts.
func (o Origin) String() string {
	var parts []string
	if o.Document > 0 {
		parts = append(parts, "document "+strconv.Itoa(o.Document))
	}
	if o.Line > 0 {
		parts = append(parts, "line "+strconv.Itoa(o.Line))
	}
	if len(parts) == 0 {
		return o.File
	}
	return o.File + ": " + strings.Join(parts, ", ")
}

// Warning reports input that is valid but probably a mistake.
type Warning struct {
	Origin Origin
	Ref    *Ref // nil if the object is unknown
	Text   string
	// IsDetail is set if the input works as intended. A plan then only shows the text with --explain.
	IsDetail bool
	// IsForm is set if the text only concerns how a file is written. It is a detail once the file is deployed.
	IsForm bool
	// IsMistake is set if the objects provably differ from what the files say. A command that builds the
	// files then fails, unless it is lenient.
	IsMistake bool
	// LosesContent is set if a later object replaces one with other content.
	LosesContent bool
	// Lost is an object that the input describes but doesn't produce. It may be nil, and may lack its namespace.
	Lost *Ref
}

// String returns position, object and text on one line.
func (w Warning) String() string {
	text := w.Text
	if w.Ref != nil {
		text = w.Ref.String() + ": " + text
	}
	place := w.Origin.String()
	if place != "" {
		text = place + ": " + text
	}
	return text
}

// MaxCount limits the objects of a run, and the documents of a file. A run needs about 14 KiB for a small object.
const MaxCount = 50_000

// Set is the content of one input, in its original order.
type Set struct {
	Objects  []Object
	Warnings []Warning
}

// Ref returns the object's identity. Missing parts are empty.
func (o Object) Ref() Ref { return RefOf(o.Body) }

// GVK returns group, version and kind.
func (o Object) GVK() schema.GroupVersionKind { return GVKOf(o.Body) }

// Namespace returns metadata.namespace, or "".
func (o Object) Namespace() string { return metadataText(o.Body, "namespace") }

// Name returns metadata.name, or "".
func (o Object) Name() string { return metadataText(o.Body, "name") }

// Annotation returns the value of an annotation, or "".
func (o Object) Annotation(key string) string {
	annotations, _ := Field(o.Body, "metadata", "annotations").(map[string]any)
	value, _ := annotations[key].(string)
	return value
}

// DeepCopy returns a copy that shares no data with o.
func (o Object) DeepCopy() Object {
	o.Body = Copy(o.Body)
	return o
}

// Unstructured returns the object in client-go's type. It shares the body.
func (o Object) Unstructured() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: o.Body}
}

// RefOf returns the identity of a body. Missing parts are empty.
func RefOf(body map[string]any) Ref {
	gvk := GVKOf(body)
	return Ref{
		Group:     gvk.Group,
		Kind:      gvk.Kind,
		Namespace: metadataText(body, "namespace"),
		Name:      metadataText(body, "name"),
	}
}

// GVKOf returns group, version and kind of a body. Missing parts are empty.
func GVKOf(body map[string]any) schema.GroupVersionKind {
	apiVersion, _ := body["apiVersion"].(string)
	kind, _ := body["kind"].(string)
	group, version, found := strings.Cut(apiVersion, "/")
	if !found {
		group = ""
		version = apiVersion
	}
	return schema.GroupVersionKind{Group: group, Version: version, Kind: kind}
}

func metadataText(body map[string]any, key string) string {
	text, _ := Field(body, "metadata", key).(string)
	return text
}
