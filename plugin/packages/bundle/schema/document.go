package schema

import (
	"errors"
	"net/url"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"k8s.io/kube-openapi/pkg/validation/strfmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// documentURL is the name of the schema for the library. Nothing is downloaded.
const documentURL = "schema:///schema.json"

// compileDocuments compiles the schema with the JSON schema library.
func (s *Schema) compileDocuments(helm bool) []yamlio.Finding {
	var findings []yamlio.Finding
	s.always, findings = s.compileDocument(closer{})
	if helm && len(findings) == 0 {
		s.rendering, findings = s.compileDocument(closer{rendering: true})
	}
	return findings
}

func (s *Schema) compileDocument(c closer) (*jsonschema.Schema, []yamlio.Finding) {
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft4)
	compiler.UseLoader(jsonschema.SchemeURLLoader{})
	for _, name := range platformFormats {
		compiler.RegisterFormat(format(name))
	}
	if err := compiler.AddResource(documentURL, c.convertRoot(s.source.raw)); err != nil {
		return nil, []yamlio.Finding{s.source.finding(bundle.Error, nil, "%v", err)}
	}
	compiled, err := compiler.Compile(documentURL)
	if err == nil {
		return compiled, nil
	}
	return nil, s.schemaFaults(err)
}

// schemaFaults returns the mistakes in an invalid schema.
func (s *Schema) schemaFaults(err error) []yamlio.Finding {
	var invalid *jsonschema.SchemaValidationError
	var tree *jsonschema.ValidationError
	if !errors.As(err, &invalid) || !errors.As(invalid.Err, &tree) {
		return []yamlio.Finding{s.source.finding(bundle.Error, nil, "%s", strings.ReplaceAll(err.Error(), documentURL, ""))}
	}
	_, fragment, _ := strings.Cut(invalid.URL, "#")
	base := parsePointer(unescape(fragment))
	var findings []yamlio.Finding
	var leaves func(*jsonschema.ValidationError)
	leaves = func(e *jsonschema.ValidationError) {
		_, isEither := e.ErrorKind.(*kind.AnyOf)
		if isEither && len(e.Causes) > 0 {
			leaves(mostSpecific(e))
			return
		}
		if len(e.Causes) == 0 {
			at := base.to(e.InstanceLocation...)
			findings = append(findings, s.source.finding(bundle.Error, at, "%s", faultText(e.ErrorKind)))
		}
		for _, cause := range e.Causes {
			leaves(cause)
		}
	}
	leaves(tree)
	return findings
}

// mostSpecific returns the most helpful of several errors. It prefers an error about the
// value to one about its type.
func mostSpecific(e *jsonschema.ValidationError) *jsonschema.ValidationError {
	for _, cause := range e.Causes {
		inner := cause
		for len(inner.Causes) == 1 {
			inner = inner.Causes[0]
		}
		if _, isType := inner.ErrorKind.(*kind.Type); !isType {
			return cause
		}
	}
	return e.Causes[0]
}

// platformFormats lists the formats that the platform checks. The JSON schema library supports
// others, and checks some of them differently.
var platformFormats = []string{
	"bsonobjectid", "byte", "cidr", "creditcard", "date", "date-time", "datetime", "duration", "email",
	"hexcolor", "hostname", "ipv4", "ipv6", "isbn", "isbn10", "isbn13", "mac", "rgbcolor", "ssn", "uri",
	"uuid", "uuid3", "uuid4", "uuid5",
}

// format returns the check of the platform for a format.
func format(name string) *jsonschema.Format {
	return &jsonschema.Format{Name: name, Validate: func(v any) error {
		text, isText := v.(string)
		if isText && !strfmt.Default.Validates(name, text) {
			return errors.New("invalid format")
		}
		return nil
	}}
}

func unescape(fragment string) string {
	if plain, err := url.PathUnescape(fragment); err == nil {
		return plain
	}
	return fragment
}
