package build

import (
	"context"
	"errors"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// finds records the objects that templates of a chart read from the cluster. A template
// can put values of these objects into its error messages. A chart that is rendered twice
// gets the same answers.
type finds struct {
	mu      sync.Mutex
	bodies  []map[string]any
	answers map[chart.Lookup]map[string]any
}

// remember wraps lookup and records its answers.
func (f *finds) remember(lookup chart.LookupFunc) chart.LookupFunc {
	return func(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
		f.mu.Lock()
		defer f.mu.Unlock()
		question := chart.Lookup{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name}
		if body, known := f.answers[question]; known {
			return object.Object{Body: body}.DeepCopy().Body, nil
		}
		body, err := lookup(ctx, apiVersion, kind, namespace, name)
		if err == nil {
			f.answers[question] = object.Object{Body: body}.DeepCopy().Body
		}
		f.bodies = append(f.bodies, body)
		items, _ := body["items"].([]any)
		for _, item := range items {
			if o, ok := item.(map[string]any); ok {
				f.bodies = append(f.bodies, o)
			}
		}
		return body, err
	}
}

// scrubError masks secret values of the bodies in the text of an error. An error without
// such values is returned unchanged.
func scrubError(err error, secrets ...map[string]any) error {
	text := mask.Scrub(err.Error(), secrets...)
	if text == err.Error() {
		return err
	}
	return errors.New(text)
}
