package rules

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// referent is a versioned object that other objects refer to by its plain name.
type referent struct {
	base       object.Ref
	apiVersion string
	name       string // the name of its current version
	// references are the fields that may refer to it according to the template rules.
	references []ObjectReference
}

// referrer replaces the names of versioned objects in all references.
type referrer struct {
	referents []referent
}

func newReferrer(versioned []*versionedObject, objects []object.Object, rules []TemplateRule) referrer {
	var r referrer
	for _, o := range versioned {
		if !o.hasVersion() {
			continue
		}
		body := objects[o.at].Body
		apiVersion, _ := body["apiVersion"].(string)
		t := referent{base: o.base, apiVersion: apiVersion, name: o.ref(o.chosen).Name}
		for _, rule := range rules {
			if selectsAny(rule.Matchers, body) {
				t.references = append(t.references, rule.References...)
			}
		}
		r.referents = append(r.referents, t)
	}
	return r
}

// set returns the object with current names in its references. It doesn't change its argument.
func (r referrer) set(o object.Object) (object.Object, error) {
	body, err := r.explicit(o)
	if err != nil {
		return object.Object{}, fmt.Errorf("%s: %s: %w", o.Origin, o.Ref(), err)
	}
	namespace := o.Namespace()
	for _, t := range r.referents {
		for _, ref := range t.references {
			if !selectsAny(ref.Matchers, body) {
				continue
			}
			next, _ := rewriteAt(body, ref.Path, func(m map[string]any) map[string]any {
				return t.rewrite(m, namespace, ref.NameKey)
			}).(map[string]any)
			body = next
		}
	}
	o.Body = body
	return o, nil
}

// rewrite sets the current name in a reference to this referent. Kind, apiVersion and namespace in
// the reference must match, if they are set. The default namespace is that of the referring object.
func (t referent) rewrite(m map[string]any, namespace, nameKey string) map[string]any {
	if nameKey == "" {
		nameKey = "name"
	}
	own := fields.TextAt(m, "namespace")
	if own != "" {
		namespace = own
	}
	switch {
	case m[nameKey] != t.base.Name:
		return m
	case namespace != "" && t.base.Namespace != "" && namespace != t.base.Namespace:
		return m
	case disagrees(m, "kind", t.base.Kind), disagrees(m, "apiVersion", t.apiVersion):
		return m
	}
	out := fields.Copy(m)
	out[nameKey] = t.name
	return out
}

func disagrees(m map[string]any, key, want string) bool {
	have := fields.TextAt(m, key)
	return have != "" && have != want
}

// rewriteAt returns a copy with change applied to every map at the path. Other values are shared
// with the original. If there is no map at the path, there is no reference.
func rewriteAt(v any, path RulePath, change func(map[string]any) map[string]any) any {
	m, isMap := v.(map[string]any)
	list, isList := v.([]any)
	switch {
	case len(path) == 0 && isMap:
		return change(m)
	case len(path) == 0:
	case path[0].IsKey() && isMap:
		if sub, ok := m[path[0].Key]; ok {
			out := fields.Copy(m)
			out[path[0].Key] = rewriteAt(sub, path[1:], change)
			return out
		}
	case isList && !path[0].IsKey():
		out := slices.Clone(list)
		for i, item := range list {
			if path[0].All || (path[0].Index != nil && *path[0].Index == i) {
				out[i] = rewriteAt(item, path[1:], change)
			}
		}
		return out
	}
	return v
}

// explicit updates the references in annotations. Each annotation contains a YAML object that names
// a versioned object. Programs read the current name there.
func (r referrer) explicit(o object.Object) (map[string]any, error) {
	annotations := fields.MapAt(o.Body, "metadata", "annotations")
	changed := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		if key != KappExplicitRef && !strings.HasPrefix(key, KappExplicitRef+".") {
			continue
		}
		text, err := r.explicitRef(annotations[key], o.Namespace())
		if err != nil {
			return nil, fmt.Errorf("annotation %s: %w", key, err)
		}
		if text != annotations[key] {
			changed[key] = text
		}
	}
	if len(changed) == 0 {
		return o.Body, nil
	}
	body := fields.Copy(o.Body)
	meta := fields.Copy(fields.MapAt(o.Body, "metadata"))
	all := fields.Copy(annotations)
	for key, text := range changed {
		all[key] = text
	}
	body["metadata"] = meta
	meta["annotations"] = all
	return body, nil
}

func (r referrer) explicitRef(value any, namespace string) (string, error) {
	text, ok := value.(string)
	if !ok {
		return "", errors.New("wanted text that contains YAML")
	}
	ref, err := explicitBody(text)
	if err != nil {
		return "", err
	}
	for _, t := range r.referents {
		next := t.rewrite(ref, namespace, "")
		if next["name"] == ref["name"] {
			continue
		}
		out, err := yamlio.Encode(next)
		return string(out), err
	}
	return text, nil
}

// explicitBody parses the YAML of an annotation.
func explicitBody(text string) (map[string]any, error) {
	const want = "wanted YAML with apiVersion, kind and name"
	ref, err := yamlio.DecodeMap([]byte(text), "", yamlio.Data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", want, err)
	}
	for _, key := range []string{"apiVersion", "kind", "name"} {
		if fields.TextAt(ref, key) == "" {
			return nil, fmt.Errorf("%s: %s is missing", want, key)
		}
	}
	return ref, nil
}
