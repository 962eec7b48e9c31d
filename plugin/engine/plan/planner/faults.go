package planner

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// findFaults checks the object against the schema of its kind. If some faults are certain, it
// returns only those. It skips kinds without patch support, because their third-party servers often
// have incomplete schemas. It also skips the status, which is written separately and only causes
// warnings.
func findFaults(s *subject) []check.Fault {
	if s.planner.IgnoreSchema || (s.MappingKnown && s.Mapping.SupportsOnlyPut()) {
		return nil
	}
	all := check.Fields(compare.WithoutStatus(s.Request.Send), s.schemaAtWrite(), kinds.IsBuiltIn(s.Ref.Group))
	certain := slice.Filter(all, func(f check.Fault) bool { return f.Certain })
	if len(certain) > 0 {
		return certain
	}
	return all
}

// newSchemaError describes fields that don't match the schema.
func newSchemaError(s *subject, faults []check.Fault) error {
	masked := s.Masker(s.planner.Policy.Rules).One(s.Request.Send)
	e := &plan.InvalidError{}
	for _, f := range faults {
		text := f.Text
		if f.Wrong {
			text += ", found " + formatValue(f.Path, masked)
		}
		e.Lines = append(e.Lines, locate(s.Object, f.Path, text))
	}
	if s.planner.CanDropUndeclared && slices.ContainsFunc(faults, func(f check.Fault) bool { return f.Undeclared }) {
		e.Lines = append(e.Lines, "to drop undeclared fields, use --validate warn")
	}
	return e
}

// newCreateError describes the fields that the server's refusal of a new object names.
func newCreateError(s *subject, err error) error {
	e := &plan.InvalidError{}
	causes := apierror.Causes(err)
	for _, c := range causes {
		var path object.Path
		if !apierror.IsWholeObject(c.Field) {
			path = object.ParsePath(c.Field)
		}
		e.Lines = append(e.Lines, locate(s.Object, path, quoteServer(s, apierror.WithoutValue(c.Message))))
	}
	if len(causes) == 0 {
		e.Lines = []string{locate(s.Object, nil, quoteServer(s, apierror.Message(err)))}
	}
	advice := apierror.Advice(err, s.Request.Send)
	isCreatable := s.Ref.Namespace != "" && s.Ref.Namespace == s.planner.CreatableNamespace
	if isCreatable && apierror.IsNamespaceMissing(err) {
		advice = ": check its name, or use --create-namespace"
	}
	e.Lines[len(e.Lines)-1] += advice
	return e
}

// describeRefusal summarises the refused fields and their causes, without the values that the
// server quotes.
func describeRefusal(s *subject, err error) string {
	causes := apierror.Causes(err)
	if len(causes) == 0 {
		return quoteServer(s, err.Error())
	}
	var parts []string
	for _, c := range causes {
		text := quoteServer(s, apierror.WithoutValue(c.Message))
		if !apierror.IsWholeObject(c.Field) {
			text = c.Field + ": " + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ") + apierror.SizeSuffix(err, s.Request.Send)
}

// quoteServer returns a text of the server without the object's secrets, and shortened.
func quoteServer(s *subject, text string) string { return apierror.Shorten(s.Scrub(text)) }

// locate puts position, object and field in front of a text:
// "deploy.yaml:14: Deployment shop/web: spec.replicas: must be a whole number".
func locate(o *plan.Object, path object.Path, text string) string {
	ref := o.Ref
	if kinds.IsBuiltIn(ref.Group) {
		ref.Group = ""
	}
	parts := []string{ref.String(), text}
	field := path.Describe(o.Desired.Body)
	if field != "" {
		parts = []string{ref.String(), field, text}
	}
	position := o.Desired.Position(path)
	if position != "" {
		parts = append([]string{position}, parts...)
	}
	return strings.Join(parts, ": ")
}

// formatValue formats the value of a field for a message. It hides values that may be secret.
func formatValue(path object.Path, masked map[string]any) string {
	value := path.In(masked)
	last := path[len(path)-1]
	item, _ := path[:len(path)-1].In(masked).(map[string]any)
	switch value.(type) {
	case map[string]any:
		return "a mapping"
	case []any:
		return "a list"
	}
	if mask.IsMark(value) || mask.IsSecretName(last) || mask.IsSecretName(fields.TextAt(item, "name")) {
		return "another value (hidden)"
	}
	if text, ok := value.(string); ok {
		return strconv.Quote(apierror.Shorten(text))
	}
	return fmt.Sprint(value)
}
