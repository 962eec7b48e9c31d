package builder

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// SecretGenerator is a release whose secret values, see ListSecretValues, may change in each run. Values are in base64. They identify the
// release, since a kustomization may rename its Secrets.
type SecretGenerator struct {
	Release string
	// IsOfProgram is set if the program helmfile has rendered the release. A chart can't look up its live values
	// then, so a new certificate counts too, and not only random text.
	IsOfProgram bool
	// rendered has the secret values of the release.
	rendered secretValues
	// hasRandomText is false for a chart that only generates keys. listCertificates is nil unless it generates keys.
	hasRandomText    bool
	listCertificates func() object.Certificates
	// renderTwice returns two renderings that differ in the generated values.
	renderTwice func(context.Context) (first, second secretValues, err error)
}

// FindGenerated returns the generated ones among some values. It only renders the release again if that has one of them.
func (g SecretGenerator) FindGenerated(ctx context.Context, values sets.Set[string]) (sets.Set[string], error) {
	var places []links.Setting
	for place, value := range g.rendered {
		if values.Has(value) && (g.IsOfProgram || g.hasRandomText || g.isLoneKey(value)) {
			places = append(places, place)
		}
	}
	if len(places) == 0 {
		return nil, nil
	}
	first, second, err := g.renderTwice(ctx)
	if err != nil {
		return nil, err
	}
	generated := sets.New[string]()
	for _, place := range places {
		value := g.rendered[place]
		isNewKey := first[place] != value && g.isLoneKey(value)                          // the samples have constant keys
		isLostInSample := first[place] == "" && place.Holder.GroupKind() != kinds.Secret // a constant doesn't look like a password
		if first[place] != second[place] || isNewKey || isLostInSample {
			generated.Insert(value)
		}
	}
	return generated, nil
}

// isLoneKey reports whether a value has a private key that may be generated, and that comes without its certificate.
// Such a key signs or encrypts data that outlives the run.
func (g SecretGenerator) isLoneKey(value string) bool {
	return g.listCertificates != nil && object.HasPrivateKey(value) && !g.listCertificates().Covers(value)
}

// secretValues has the results of ListSecretValues for some objects.
type secretValues map[links.Setting]string

// ListSecretValues returns the results of mask.ListNamedValues in base64. body may be nil.
func ListSecretValues(body map[string]any) map[string]string {
	values := mask.ListNamedValues(body)
	for key, value := range values {
		values[key] = base64.StdEncoding.EncodeToString([]byte(value))
	}
	return values
}

// collectSecretValues takes the namespace for the objects without one.
func collectSecretValues(objects []*object.Object, namespace string) secretValues {
	all := secretValues{}
	for _, o := range objects {
		for key, value := range ListSecretValues(o.Body) {
			all[links.Setting{Holder: locate(o.Ref(), namespace), Key: key}] = value
		}
	}
	return all
}

func locate(ref object.Ref, namespace string) object.Ref {
	ref.Namespace = cmp.Or(ref.Namespace, namespace)
	return ref
}

// listTemplated returns the objects and hooks of the content of one release.
func (c content) listTemplated() []*object.Object {
	return listTemplated(c.Objects, c.releases[0].Hooks)
}

// secretGenerators collects those of one build, which may render its releases concurrently.
type secretGenerators struct {
	mu  sync.Mutex
	all []SecretGenerator
}

// add ignores a release without secret values.
func (s *secretGenerators) add(g SecretGenerator) {
	if len(g.rendered) == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, g)
}

// noteRandomText makes a release a SecretGenerator if its chart has made random text or a private key.
func (m modes) noteRandomText(ctx context.Context, release chart.Release) error {
	if m.Constants {
		return nil
	}
	result, err := m.renderings.Render(ctx, release, chart.NoSample) // the release has this rendering already
	if err != nil {
		return err
	}
	m.secretGenerators.add(m.newSecretGenerator(release, result))
	return nil
}

// newSecretGenerator returns one without values if the chart has made neither.
func (m modes) newSecretGenerator(release chart.Release, result *chart.Result) SecretGenerator {
	hasRandomText := slices.ContainsFunc(result.Generators, chart.MakesRandomText)
	hasKeys := slices.ContainsFunc(result.Generators, chart.MakesPrivateKey)
	if !hasRandomText && !hasKeys {
		return SecretGenerator{}
	}
	objects := listTemplated(result.Objects, result.Hooks)
	request := m.request
	request.Lookup = lookUpAfterRun(request.Lookup, objects)
	renderings := m.chart.NewRenderings(request)
	generator := SecretGenerator{
		Release:       release.Name,
		rendered:      collectSecretValues(objects, release.Namespace),
		hasRandomText: hasRandomText,
		renderTwice: func(ctx context.Context) (secretValues, secretValues, error) {
			return renderTextSamples(ctx, renderings, release)
		},
	}
	if hasKeys {
		generator.listCertificates = sync.OnceValue(func() (all object.Certificates) {
			for _, o := range objects {
				all.Add(o.Body)
			}
			return all
		})
	}
	return generator
}

func renderTextSamples(ctx context.Context, r *chart.Renderings, release chart.Release) (first, second secretValues, _ error) {
	var all []secretValues
	for _, sample := range []chart.Sample{chart.FirstTextSample, chart.SecondTextSample} {
		result, err := r.Render(ctx, release, sample)
		if err != nil { // its text may quote secrets, and the real rendering has succeeded
			return nil, nil, errors.New("the chart fails with other random values")
		}
		all = append(all, collectSecretValues(listTemplated(result.Objects, result.Hooks), release.Namespace))
	}
	return all[0], all[1], nil
}

// lookUpAfterRun shows a chart the cluster as it will be after this run. For example, a chart makes one new password because
// its values ask for a rotation, and finds that password from then on. It doesn't count as a generator. lookup may be nil.
func lookUpAfterRun(lookup chart.LookupFunc, rendered []*object.Object) chart.LookupFunc {
	if lookup == nil {
		return nil
	}
	bodies := map[object.Ref]map[string]any{}
	for _, o := range rendered {
		bodies[object.Ref{Kind: o.GVK().Kind, Namespace: o.Namespace(), Name: o.Name()}] = object.Copy(o.Body)
	}
	return func(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
		live, err := lookup(ctx, apiVersion, kind, namespace, name)
		if err != nil || len(live) == 0 {
			return live, err
		}
		for _, written := range []string{namespace, ""} {
			if body := bodies[object.Ref{Kind: kind, Namespace: written, Name: name}]; body != nil {
				return chart.MergeValues(live, object.FoldStringData(body)), nil
			}
		}
		return live, nil
	}
}
