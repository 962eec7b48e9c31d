package plan

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/check"
)

// InvalidError means that the server refuses a new object. A run with such an object writes
// nothing.
type InvalidError struct {
	// Lines name file, line, object, field and fault.
	Lines []string
}

// Error returns one line for each fault.
func (e *InvalidError) Error() string { return strings.Join(e.Lines, "\n") }

// invalidFields describes fields that don't match the schema.
func (p Planner) invalidFields(o *Object, faults []check.Fault) error {
	masked := reporting{masker: o.masker(), rules: p.Policy.Rules}.maskFor(o).One(o.Send)
	e := &InvalidError{}
	for _, f := range faults {
		text := f.Text
		if f.Wrong {
			text += ", found " + shownValue(f.Path, masked)
		}
		e.Lines = append(e.Lines, o.located(f.Path, text))
	}
	return e
}

// locateFaults replaces the server's refusal of an update with the file lines that don't match the
// schema. The error isn't an InvalidError, so the other objects are still applied.
func (p Planner) locateFaults(w *candidate) {
	o := w.out
	if faults := p.faults(w); o.Op == OpError && len(faults) > 0 && faults[0].Certain {
		o.Err = locatedError(p.invalidFields(o, faults).Error())
	}
}

// locatedError has lines that name their file and object.
type locatedError string

func (e locatedError) Error() string { return string(e) }

// invalidAnswer describes the fields that the server's answer names.
func (o *Object) invalidAnswer(err error) error {
	e, causes := &InvalidError{}, causesOf(err)
	for _, c := range causes {
		var path object.Path
		if !WholeObject(c.Field) {
			path = object.ParsePath(c.Field)
		}
		e.Lines = append(e.Lines, o.located(path, Shorten(o.scrubText(WithoutValue(c.Message)))))
	}
	if len(causes) == 0 {
		e.Lines = []string{o.located(nil, o.answer(err))}
	}
	e.Lines[len(e.Lines)-1] += Advice(err, o.Send)
	return e
}

// Advice returns the next step for a refusal of the server, to append to its text. It is empty for
// most errors.
func Advice(err error, body map[string]any) string {
	if MissingNamespace(err) {
		return ": check its name, create it, or add it to the files"
	}
	return Oversized(err, body)
}

// answer returns the server's message without the name of the object.
func (o *Object) answer(err error) string {
	text := err.Error()
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		text = status.Status().Message
	}
	return Shorten(o.scrubText(ownName.ReplaceAllString(text, "")))
}

// ownName matches the prefix of most refusals.
var ownName = regexp.MustCompile(`^\S+ "[^"]*" is (forbidden|invalid): `)

// located puts position, object and field in front of a text:
// "deploy.yaml:14: Deployment shop/web: spec.replicas: must be a whole number".
func (o *Object) located(path object.Path, text string) string {
	ref := o.Ref
	if object.BuiltIn(ref.Group) {
		ref.Group = ""
	}
	parts := []string{ref.String(), text}
	if field := path.Describe(o.Desired.Body); field != "" {
		parts = []string{ref.String(), field, text}
	}
	if position := o.Desired.Position(path); position != "" {
		parts = append([]string{position}, parts...)
	}
	return strings.Join(parts, ": ")
}

// shownValue formats the value of a field for a message. It hides values that may be secret.
func shownValue(path object.Path, masked map[string]any) string {
	value := path.In(masked)
	last := path[len(path)-1]
	item, _ := path[:len(path)-1].In(masked).(map[string]any)
	switch value.(type) {
	case map[string]any:
		return "a mapping"
	case []any:
		return "a list"
	}
	if mask.IsMark(value) || mask.SoundsSecret(last) || mask.SoundsSecret(fields.TextAt(item, "name")) {
		return "another value (hidden)"
	}
	if text, ok := value.(string); ok {
		return strconv.Quote(Shorten(text))
	}
	return fmt.Sprint(value)
}

// curable reports whether another object of the run may change the server's refusal. The
// server's own admission plugins judge an object by accounts, classes, quotas and limits. A
// webhook or a policy may wait for its Service or its parameter.
func curable(err error) bool {
	text := err.Error()
	switch {
	case strings.Contains(text, "no params found"):
		return true
	case apierrors.IsInvalid(err), MissingNamespace(err):
		return false
	}
	return slices.ContainsFunc([]string{
		" not found", "no PriorityClass with name", "exceeded quota", "failed quota",
		" per Container is ", " per Pod is ", " per PersistentVolumeClaim is ", "failed calling webhook",
	}, func(words string) bool { return strings.Contains(text, words) })
}

// MissingNamespace recognises the answer for an object in a namespace that doesn't exist.
func MissingNamespace(err error) bool {
	var status apierrors.APIStatus
	return apierrors.IsNotFound(err) && errors.As(err, &status) && status.Status().Details != nil && status.Status().Details.Kind == "namespaces"
}
