package admission

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// Exclusive is a value that the server may allow in only one object of a kind.
type Exclusive struct {
	kind schema.GroupKind
	// noun is a text such as "node port". path is empty for a whole host.
	noun, value, path string
}

// String returns a text such as "the host shop.example.com".
func (x Exclusive) String() string { return "the " + x.noun + " " + x.value + x.path }

// ListAdded returns the exclusive values that only the second body has. Both bodies may be nil.
func ListAdded(ref object.Ref, first, second map[string]any) []Exclusive {
	return slice.Reject(listExclusives(ref, second), sets.New(listExclusives(ref, first)...).Has)
}

func listExclusives(ref object.Ref, body map[string]any) (all []Exclusive) {
	kind := ref.GroupKind()
	switch {
	case kind == kinds.Service:
		spec := fields.MapAt(body, "spec")
		numbers := []any{spec["healthCheckNodePort"]}
		for _, port := range fields.MapsAt(spec, "ports") {
			numbers = append(numbers, port["nodePort"])
		}
		for _, number := range numbers {
			if number != nil && number != int64(0) {
				all = append(all, Exclusive{kind: kind, noun: "node port", value: fmt.Sprint(number)})
			}
		}
	case links.HasBackends(kind): // some controllers allow each host once, and others each path
		for _, rule := range links.ListRules(ref, body) {
			host := cmp.Or(rule.Host, "*")
			all = append(all, Exclusive{kind: kind, noun: "host", value: host})
			all = append(all, Exclusive{kind: kind, noun: "path", value: host, path: rule.Path})
		}
	case body["globalDefault"] == true && kinds.IsBuiltIn(ref.Group):
		all = append(all, Exclusive{kind: kind, noun: "field", value: "globalDefault"})
	}
	return all
}

// collisionWords matches the refusals of a value that another object has. It must match no other rule about hosts,
// since that rule would also refuse the restoration of the giver.
var collisionWords = regexp.MustCompile(`(?i)already|conflict|duplicate|unique|in use|used by|taken|claimed|colli[ds]|overlap|only once|twice`)

// IsCollisionWith reports whether the server refuses the object because another one has a value.
func (r Refusal) IsCollisionWith(holder object.Ref) bool {
	if !apierror.IsDenial(r.Err) {
		return false
	}
	if r.isInvalid() {
		isOtherFault := func(c metav1.StatusCause) bool { return !strings.Contains(c.Message, "already allocated") }
		causes := apierror.Causes(r.Err)
		return len(causes) > 0 && !slices.ContainsFunc(causes, isOtherFault)
	}
	text := apierror.Message(r.Err)
	// A name alone may be that of the namespace, or an ordinary word.
	namesHolder := slices.Contains(qualifiedWord.FindAllString(text, -1), holder.Namespace+"/"+holder.Name)
	return namesHolder || collisionWords.MatchString(text)
}

// qualifiedWord matches a word with its slashes, such as shop/web.
var qualifiedWord = regexp.MustCompile(`\w[\w./-]*\w`)
