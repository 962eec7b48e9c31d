package check

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/kube-openapi/pkg/validation/errors"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Fault is one field that doesn't match the schema.
type Fault struct {
	Path object.Path
	Text string // the schema's requirement
	// Wrong is set if the field has a value and that value is wrong.
	Wrong bool
	// Certain is set if the server refuses such an object in any case.
	Certain bool
	// Undeclared is set if the kind has no such field.
	Undeclared bool
}

// Fields compares an object with the schema of its kind. builtIn is set for kinds that
// aren't defined by a CustomResourceDefinition.
func Fields(body map[string]any, s *openapi.Schema, builtIn bool) []Fault {
	c := &checker{builtIn: builtIn}
	place{checker: c, schema: s}.Validate(body)
	slices.SortFunc(c.faults, func(a, b Fault) int { return slices.Compare(a.Path, b.Path) })
	return c.faults
}

type checker struct {
	builtIn bool
	faults  []Fault
}

// place validates the value in one place of an object. The validator of the library asks
// it for the validators of the places below. References of the schema are only followed
// where the object has a value, because some schemas contain themselves.
type place struct {
	*checker
	schema *openapi.Schema
	path   object.Path
}

// Validate appends the faults of the value and of everything in it to the checker. The
// result is always empty, so that the library doesn't collect them again.
func (p place) Validate(value any) *validate.Result {
	if value == nil || !p.schema.IsKnown() || p.plain(value) {
		return nil
	}
	fields, ok := value.(map[string]any)
	if ok && p.hasRightFields(fields) {
		for name, field := range fields {
			place{p.checker, p.schema.Field(name), p.step(name)}.Validate(field)
		}
		return nil
	}
	if number, ok := value.(json.Number); ok {
		value, _ = number.Float64() // the library treats a json.Number as text
	}
	rules := p.rules(value)
	validator := validate.NewSchemaValidator(&rules, nil, "", strfmt.Default, p.below)
	for _, err := range validator.Validate(value).Errors {
		if fault, ok := err.(*errors.Validation); ok { //nolint:errorlint // the library doesn't wrap its errors
			p.add(fault)
		}
	}
	return nil
}

// plain recognises ordinary valid scalars. Most values are such scalars, and the validator
// of the library takes longer than everything else here.
func (p place) plain(value any) bool {
	switch value.(type) {
	case string:
		return p.schema.Type() == "string" && p.schema.Enum() == nil
	case int64:
		return p.schema.Type() == "integer" && p.schema.Enum() == nil
	case bool:
		return p.schema.Type() == "boolean"
	default:
		return false
	}
}

// hasRightFields reports whether a map has all required fields and no unknown ones. It doesn't
// check the values.
func (p place) hasRightFields(fields map[string]any) bool {
	for name := range fields {
		if !p.mayHave(name) {
			return false
		}
	}
	return p.schema.Type() == "object" &&
		!slices.ContainsFunc(p.schema.Required(), func(name string) bool { return fields[name] == nil })
}

// below makes the library validate the fields and items of the value by their places.
func (p place) below(o *validate.SchemaValidatorOptions) {
	o.NewValidatorForField = func(name string, _ *spec.Schema, _ any, _ string, _ strfmt.Registry, _ ...validate.Option) validate.ValueValidator {
		return place{p.checker, p.schema.Field(name), p.step(name)}
	}
	o.NewValidatorForIndex = func(i int, _ *spec.Schema, _ any, _ string, _ strfmt.Registry, _ ...validate.Option) validate.ValueValidator {
		return place{p.checker, p.schema.Item(), p.step(strconv.Itoa(i))}
	}
}

func (p place) step(name string) object.Path { return append(slices.Clip(p.path), name) }

// SetPath does nothing: a place knows its path.
func (place) SetPath(string) {}

// Applies is always true: a place judges any value.
func (place) Applies(any, reflect.Kind) bool { return true }

// rules are the rules for the value itself. Fields that the value doesn't have are left
// out.
func (p place) rules(value any) spec.Schema {
	out := spec.Schema{SchemaProps: spec.SchemaProps{Type: p.types()}}
	switch v := value.(type) {
	case map[string]any:
		out.Required = p.listRequiredFields()
		out.Properties = make(map[string]spec.Schema, len(v))
		out.AdditionalProperties = &spec.SchemaOrBool{}
		for name := range v {
			if p.mayHave(name) {
				out.Properties[name] = spec.Schema{}
			}
		}
	case []any:
		out.Items = &spec.SchemaOrArray{Schema: &spec.Schema{}}
	case string:
		if v != "" || !p.builtIn { // built-in kinds treat an empty string as missing
			out.Enum = p.schema.Enum()
		}
	default:
		out.Enum = p.schema.Enum()
	}
	return out
}

func (p place) types() spec.StringOrArray {
	expected := p.schema.Type()
	switch {
	case p.schema.IsQuantity():
		return spec.StringOrArray{"string", "number"}
	case p.schema.IsIntOrString():
		return spec.StringOrArray{"string", "integer"}
	case expected == "":
		return nil
	default:
		return spec.StringOrArray{expected}
	}
}

// listRequiredFields lists the fields that the value must have. The server sets a missing field that
// has a default.
func (p place) listRequiredFields() []string {
	return slice.Filter(p.schema.Required(), func(name string) bool {
		return p.schema.Field(name).Default() == nil
	})
}

func (p place) mayHave(name string) bool {
	return p.schema.AllowsUnknown() || p.schema.Field(name) != nil ||
		(p.schema.IsEmbedded() && slices.Contains([]string{"apiVersion", "kind", "metadata"}, name))
}

// add converts an error of the library.
func (p place) add(err *errors.Validation) {
	switch err.Code() {
	case errors.UnallowedPropertyCode:
		name, _ := err.Value.(string)
		p.faults = append(p.faults, Fault{
			Path:       p.step(name),
			Text:       "field not declared in schema" + wording.Near(name, p.schema.Fields()),
			Certain:    true,
			Undeclared: true,
		})
	case errors.RequiredFailCode:
		p.faults = append(p.faults, Fault{Path: p.step(strings.TrimPrefix(err.Name, ".")), Text: "must be set"})
	case errors.EnumFailCode:
		p.faults = append(p.faults, Fault{Path: p.path, Text: "must be one of " + words(p.schema.Enum()), Wrong: true})
	case errors.InvalidTypeCode:
		p.faults = append(p.faults, Fault{
			Path:    p.path,
			Text:    "must be " + typeWords(p.types()),
			Wrong:   true,
			Certain: true,
		})
	}
}

func words(values []any) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = fmt.Sprint(v)
	}
	return strings.Join(texts, ", ")
}

func typeWords(types []string) string {
	known := map[string]string{
		"string": "a string", "integer": "a whole number", "number": "a number", "boolean": "true or false",
		"object": "a mapping", "array": "a list",
	}
	texts := make([]string, len(types))
	for i, t := range types {
		texts[i] = known[t]
	}
	return strings.Join(texts, " or ")
}
