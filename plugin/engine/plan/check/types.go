package check

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// TypesVersion is the version of Kubernetes whose types the program links.
const TypesVersion = "1.38"

// Types finds unknown fields and values of the wrong type without a cluster. It doesn't judge a kind or an API version
// that the linked types lack.
func Types(o object.Object) []Fault {
	t := findType(o.GVK())
	if t == nil {
		return nil
	}
	return checkValue(nil, o.Body, t)
}

func findType(gvk schema.GroupVersionKind) reflect.Type {
	if gvk == apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition") {
		return reflect.TypeFor[apiextensionsv1.CustomResourceDefinition]()
	}
	return scheme.Scheme.AllKnownTypes()[gvk]
}

// checkValue accepts null everywhere, as the server does.
func checkValue(at object.Path, value any, t reflect.Type) (faults []Fault) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if value == nil {
		return nil
	}
	if wanted := describeMismatch(value, t); wanted != "" {
		return []Fault{{Path: slices.Clone(at), Text: "must be " + wanted, Wrong: true, Certain: true}}
	}
	if hasOwnDecoder(t) {
		return nil
	}
	switch value := value.(type) {
	case []any:
		for i, item := range value {
			faults = append(faults, checkValue(append(at, strconv.Itoa(i)), item, t.Elem())...)
		}
	case map[string]any:
		for _, key := range fields.SortedKeys(value) {
			faults = append(faults, checkEntry(append(at, key), value[key], t)...)
		}
	}
	return faults
}

// checkEntry takes the type of the map or struct around a value.
func checkEntry(at object.Path, value any, parent reflect.Type) []Fault {
	if parent.Kind() == reflect.Map {
		return checkValue(at, value, parent.Elem())
	}
	known := listFields(parent)
	name := at[len(at)-1]
	if t, isKnown := known[name]; isKnown {
		return checkValue(at, value, t)
	}
	text := "unknown field" + wording.Near(name, slices.Sorted(maps.Keys(known)))
	return []Fault{{Path: slices.Clone(at), Text: text, Certain: true, Undeclared: true}}
}

// describeMismatch returns what a type wants, or "" if the value has that form.
func describeMismatch(value any, t reflect.Type) string {
	_, isText := value.(string)
	digits, isNumber := object.NumberText(value)
	number, err := strconv.ParseFloat(digits, 64)
	isWhole := isNumber && err == nil && number == math.Trunc(number)
	unless := func(fits bool, types ...string) string {
		if fits {
			return ""
		}
		return typeWords(types)
	}
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[resource.Quantity]():
		return describeNoQuantity(value, isNumber)
	case t == reflect.TypeFor[intstr.IntOrString]():
		return unless(isText || isWhole, "integer", "string")
	case hasOwnDecoder(t):
		return ""
	case kind == reflect.String, t == reflect.TypeFor[[]byte]():
		return unless(isText, "string")
	case kind == reflect.Bool:
		return unless(value == true || value == false, "boolean")
	case kind == reflect.Slice:
		return unless(reflect.TypeOf(value).Kind() == reflect.Slice, "array")
	case kind == reflect.Map, kind == reflect.Struct:
		return unless(reflect.TypeOf(value).Kind() == reflect.Map, "object")
	case kind == reflect.Float64:
		return unless(isNumber, "number")
	}
	return unless(isWhole, "integer")
}

func describeNoQuantity(value any, isNumber bool) string {
	text, _ := value.(string)
	if _, err := resource.ParseQuantity(strings.TrimSpace(text)); isNumber || err == nil {
		return ""
	}
	return "a quantity, such as 500m or 1Gi"
}

// hasOwnDecoder is true for times and for embedded JSON, whose form the fields of their types don't show.
func hasOwnDecoder(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())
}

// fieldsByType has the results of listFields.
var fieldsByType sync.Map

// listFields returns the fields of a struct by their names in JSON.
func listFields(t reflect.Type) map[string]reflect.Type {
	cached, _ := fieldsByType.Load(t)
	if known, isCached := cached.(map[string]reflect.Type); isCached {
		return known
	}
	known := map[string]reflect.Type{}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" && f.Anonymous {
			maps.Copy(known, listFields(f.Type))
		} else {
			known[name] = f.Type
		}
	}
	fieldsByType.Store(t, known)
	return known
}

// Describe returns a fault of Types with its field.
func (f Fault) Describe(o object.Object) string {
	return fmt.Sprintf("%s: %s", f.Path.Describe(o.Body), f.Text)
}
