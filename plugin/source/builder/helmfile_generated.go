package builder

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/helmfile"
)

// The program helmfile can't render samples. Only a second rendering shows the generated values.

// secondRenderer returns the second rendering of a release.
type secondRenderer func(context.Context, helmfile.Release) (content, error)

// newSecondRenderer must be called after the first rendering. Only the first call of the result runs
// the program. It waits for the next second, so that timestamps differ.
func (b Builder) newSecondRenderer(m Manifest, program helmfile.Program) secondRenderer {
	var once sync.Once
	var parts []helmfilePart
	var err error
	nextSecond := time.Now().Truncate(time.Second).Add(time.Second)
	return func(ctx context.Context, r helmfile.Release) (content, error) {
		once.Do(func() {
			time.Sleep(time.Until(nextSecond))
			program.Read = b.reader(ctx, m)
			parts, err = b.renderWithProgram(ctx, m, program)
		})
		if err != nil {
			return content{}, b.withoutSecrets(err)
		}
		at := slices.IndexFunc(parts, func(p helmfilePart) bool {
			return p.Name == r.Name && p.Namespace == r.Namespace && p.Context == r.Context
		})
		if at < 0 {
			return content{}, errors.New("the release is missing in the second rendering")
		}
		return parts[at].content, nil
	}
}

// compareWithSecond gives a release the functions that need a second rendering. With FindGenerated, it
// also marks the generated fields.
func (b Builder) compareWithSecond(ctx context.Context, part *helmfilePart, renderAgain secondRenderer) error {
	of := &part.releases[0]
	values := collectSecretValues(part.listTemplated(), "")
	b.secretGenerators.add(SecretGenerator{
		Release:     of.Name,
		IsOfProgram: true,
		rendered:    values,
		renderTwice: func(ctx context.Context) (secretValues, secretValues, error) {
			second, err := renderAgain(ctx, part.Release)
			if err != nil {
				return nil, nil, err
			}
			return values, collectSecretValues(second.listTemplated(), ""), nil
		},
	})
	of.FindHookSamples = func(ctx context.Context) ([]helm.Hook, error) {
		second, err := renderAgain(ctx, part.Release)
		if err != nil {
			return nil, err
		}
		if len(second.releases[0].Hooks) != len(of.Hooks) {
			return nil, nil
		}
		samples := slices.Clone(of.Hooks)
		for i, other := range second.releases[0].Hooks {
			g := compareRenderings(samples[i].Object, other.Object)
			if g != nil {
				samples[i].Object.Body = g.Sample
			}
		}
		return samples, nil
	}
	if !b.FindGenerated {
		return nil
	}
	second, err := renderAgain(ctx, part.Release)
	if err != nil {
		return err
	}
	firsts := part.listTemplated()
	seconds := second.listTemplated()
	if isComparable(firsts, seconds) {
		for i, o := range firsts {
			o.Generated = compareRenderings(*o, *seconds[i])
		}
	}
	return nil
}

// compareRenderings returns nil for equal objects. The sample has nulls in the fields that differ.
func compareRenderings(first, second object.Object) *object.Generated {
	paths := findDifferent(nil, first.Body, second.Body, second.Body)
	if len(paths) == 0 {
		return nil
	}
	sample, _ := keepEqual(first.Body, second.Body).(map[string]any)
	return &object.Generated{Paths: paths, Sample: sample}
}

// keepEqual returns the parts of a that b has too, and nil for the others.
func keepEqual(a, b any) any {
	if object.Equal(a, b) {
		return a
	}
	steps := listSteps(a)
	if len(steps) == 0 || !slices.Equal(steps, listSteps(b)) {
		return nil
	}
	fields := map[string]any{}
	var items []any
	for _, step := range steps {
		kept := keepEqual(getChild(a, step), getChild(b, step))
		if key, isKey := step.(string); isKey {
			fields[key] = kept
		} else {
			items = append(items, kept)
		}
	}
	if items != nil {
		return items
	}
	return fields
}
