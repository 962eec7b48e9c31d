package rules

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ChangeGroupBinding adds the matching objects to a group.
type ChangeGroupBinding struct {
	At       Place
	Matchers []ResourceMatcher
	// Name may contain placeholders, see ExpandGroupName.
	Name string
}

func (r *reader) changeGroupBinding(n *yamlio.Node, at string) ChangeGroupBinding {
	binding := ChangeGroupBinding{At: r.place(n, at)}
	r.strict(n, at, []yamlio.Field{
		{Key: "name", Read: func(v *yamlio.Node, at string) { binding.Name = r.groupName(v, at) }},
		r.matchersField(&binding.Matchers),
	}, func() []string {
		return append(absent("name", binding.Name == ""), absent("resourceMatchers", len(binding.Matchers) == 0)...)
	})
	return binding
}

func (r *reader) groupName(n *yamlio.Node, at string) string {
	name := r.Text(n, at)
	err := CheckGroupName(name)
	if name != "" && err != nil {
		r.Found(n, at, "%v", err)
	}
	return name
}

// Placeholders lists the placeholders in names of groups. Each stands for a property of the object
// that has the annotation or that matches the rule.
func Placeholders() []string {
	return []string{"{api-group}", "{kind}", "{name}", "{namespace}", "{crd-kind}", "{crd-group}"}
}

// CheckGroupName checks the name of a group, which may contain placeholders. The name has the form
// of a label key, but may be longer.
func CheckGroupName(name string) error {
	bare := placeholder.ReplaceAllStringFunc(name, func(p string) string {
		if slices.Contains(Placeholders(), p) {
			return "x"
		}
		return p
	})
	unknown := placeholder.FindString(bare)
	if unknown != "" {
		return fmt.Errorf("unknown placeholder %s%s", unknown, wording.DidYouMean(unknown, Placeholders()))
	}
	if !groupName.MatchString(bare) {
		return fmt.Errorf("%q is not a valid group name: wanted NAME or PREFIX/NAME of letters, digits, '-', '_' and '.'", name)
	}
	return nil
}

// ExpandGroupName replaces the placeholders in a name. It fails if a value is empty, since the
// result would be the name of another group.
func ExpandGroupName(name string, values map[string]string) (string, error) {
	if !strings.Contains(name, "{") {
		return name, nil
	}
	var missing []string
	out := placeholder.ReplaceAllStringFunc(name, func(p string) string {
		value := values[p]
		if value == "" {
			missing = append(missing, p)
		}
		return value
	})
	if len(missing) > 0 {
		return "", fmt.Errorf("group %s: the object has no value for %s", name, strings.Join(missing, ", "))
	}
	return out, nil
}

var (
	placeholder = regexp.MustCompile(`\{[^{}]*\}`)
	groupName   = regexp.MustCompile(`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$`)
)

// placeholders returns the values of the placeholders for an object.
func placeholders(body map[string]any) map[string]string {
	ref := object.RefOf(body)
	out := map[string]string{
		"{api-group}": ref.Group, "{kind}": ref.Kind, "{name}": ref.Name, "{namespace}": ref.Namespace,
	}
	if kinds.IsDefinition(ref) {
		defined := kinds.ReadDefinition(body)
		out["{crd-group}"] = defined.Group
		out["{crd-kind}"] = defined.Kind
	}
	return out
}
