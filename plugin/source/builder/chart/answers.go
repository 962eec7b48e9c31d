package chart

import (
	"context"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Answers records the objects that templates read from the cluster, because a template can put
// their secrets anywhere. A chart that is rendered twice gets the same answers. The zero value is
// ready to use.
type Answers struct {
	mu    sync.Mutex
	given map[Lookup]map[string]any
}

// Record wraps lookup and records its answers.
func (a *Answers) Record(lookup LookupFunc) LookupFunc {
	a.given = map[Lookup]map[string]any{}
	return func(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
		a.mu.Lock()
		defer a.mu.Unlock()
		question := Lookup{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name}
		if _, known := a.given[question]; !known {
			body, err := lookup(ctx, apiVersion, kind, namespace, name)
			if err != nil {
				return nil, err
			}
			a.given[question] = body
		}
		return object.Copy(a.given[question]), nil // templates can change a mapping
	}
}

// Objects returns all objects in the answers.
func (a *Answers) Objects() (bodies []map[string]any) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for question, answer := range a.given {
		items := []any{answer}
		if question.Name == "" {
			items, _ = answer["items"].([]any)
		}
		for _, item := range items {
			body, _ := item.(map[string]any)
			if len(body) > 0 {
				bodies = append(bodies, body)
			}
		}
	}
	return bodies
}

// Secrets returns the secret values that templates have read, see [mask.FindInLookups]. A rendered
// Secret counts too if the templates have looked for it. The next run reads its values, so a
// generated password is a secret from the first run on.
func (a *Answers) Secrets(rendered []object.Object) []string {
	bodies := a.Objects()
	var names []string
	for _, o := range rendered {
		if a.isAskedFor(o.Ref()) {
			bodies = append(bodies, o.Body)
		}
		names = append(names, o.Name(), o.Namespace(), o.DefaultNamespace)
	}
	slices.Sort(names)
	return mask.FindInLookups(bodies, slices.Compact(names))
}

func (a *Answers) isAskedFor(ref object.Ref) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	for question := range a.given {
		if question.Kind == ref.Kind && (question.Name == ref.Name || question.Name == "") {
			return true
		}
	}
	return false
}

// FoundSecrets returns the Secrets that templates have looked up by name, and that exist.
func (a *Answers) FoundSecrets() (found []object.Ref) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for question, answer := range a.given {
		if question.Kind == kinds.Secret.Kind && question.Name != "" && len(answer) > 0 {
			found = append(found, object.Ref{Kind: question.Kind, Namespace: question.Namespace, Name: question.Name})
		}
	}
	return found
}
