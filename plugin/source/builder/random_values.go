package builder

import (
	"cmp"
	"context"
	"encoding/base64"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A chart without lookup makes a new password in each run. If that is the whole value of a Secret's key, its call can
// return the live value instead. The chart's copies and checksums of the password then stay the same too.

// maxEncodings allows for a password that is itself the base64 of a random text.
const maxEncodings = 2

// randomValue is the key of a Secret whose value comes from one call of a random function.
type randomValue struct {
	secretKey
	// call is a position in chart.Result.RandomTexts. encodings is how often that result is put into base64 for the
	// Secret's data. It is 0 for randBytes, which returns base64.
	call      int
	encodings int
	// live is the value in the cluster, in base64.
	live string
}

// keepRandomValues renders the release again with the live values. If that doesn't keep them, it returns its arguments,
// and the plan warns.
func (m modes) keepRandomValues(ctx context.Context, release chart.Release, first content) (modes, content) {
	if m.Cluster == nil || m.History == nil || m.HelmUpgrade != nil || m.Constants || m.Unresolved {
		return m, first
	}
	values, err := m.findRandomValues(ctx, release)
	pins := choosePins(values)
	if err != nil || len(pins) == 0 {
		klog.FromContext(ctx).V(4).Info("no random value is kept", "release", release.Name, "error", err)
		return m, first
	}
	request := m.request
	request.Pins = chart.Pins{Release: release, Texts: pins}
	again := m.withRequest(request)
	second, err := again.render(ctx)
	if err != nil || !isComparable(first.listTemplated(), second.listTemplated()) { // the error may quote a live value
		return m, first
	}
	result, err := again.renderings.Render(ctx, release, chart.NoSample)
	if err != nil {
		return m, first
	}
	rendered := listSecretValues(listTemplated(result.Objects, result.Hooks))
	kept := map[object.Ref][]string{}
	for _, v := range values {
		if _, isPinned := pins[v.call]; !isPinned {
			continue
		}
		if rendered[v.secretKey] != v.live { // YAML may read an unquoted value in another way
			return m, first
		}
		kept[v.secret] = append(kept[v.secret], v.key)
	}
	second.releases[0].KeptValues = kept
	return again, second
}

// findRandomValues returns the random values of a rendering that would replace live values of the release in every run.
func (m modes) findRandomValues(ctx context.Context, release chart.Release) ([]randomValue, error) {
	result, err := m.renderings.Render(ctx, release, chart.NoSample) // the release has this rendering already
	if err != nil || len(result.RandomTexts) == 0 {
		return nil, err
	}
	generator := m.newSecretGenerator(release, result)
	values, err := m.readLiveValues(ctx, release, matchCalls(generator.rendered, result.RandomTexts))
	if err != nil || len(values) == 0 || len(result.Lookups) == 0 {
		return values, err
	}
	// A chart with lookup may only make a new value once, because its values ask for a rotation.
	candidates := sets.New[string]()
	for _, v := range values {
		candidates.Insert(generator.rendered[v.secretKey])
	}
	generated, err := generator.FindGenerated(ctx, candidates)
	return slice.Filter(values, func(v randomValue) bool { return generated.Has(generator.rendered[v.secretKey]) }), err
}

// matchCalls returns the values that equal the result of exactly one call, sorted.
func matchCalls(rendered secretValues, texts []string) (values []randomValue) {
	calls := map[string][]randomValue{}
	for i, text := range texts {
		for encodings := range maxEncodings + 1 {
			calls[text] = append(calls[text], randomValue{call: i, encodings: encodings})
			text = base64.StdEncoding.EncodeToString([]byte(text))
		}
	}
	for place, value := range rendered {
		if len(calls[value]) == 1 {
			found := calls[value][0]
			found.secretKey = place
			values = append(values, found)
		}
	}
	slices.SortFunc(values, func(a, b randomValue) int {
		return cmp.Or(object.CompareRefs(a.secret, b.secret), cmp.Compare(a.key, b.key))
	})
	return values
}

// readLiveValues leaves out the values that the cluster lacks. It takes none from the Secret of another release, which a
// kustomization may be about to rename.
func (m modes) readLiveValues(ctx context.Context, release chart.Release, values []randomValue) (found []randomValue, _ error) {
	secrets := map[object.Ref]map[string]any{}
	for _, v := range values {
		if _, isRead := secrets[v.secret]; !isRead {
			live, err := m.Cluster.Lookup(ctx, "v1", "Secret", cmp.Or(v.secret.Namespace, release.Namespace), v.secret.Name)
			if err != nil {
				return nil, err
			}
			secrets[v.secret] = nil
			if len(live) > 0 && m.History.HasWritten(helm.Key{Name: release.Name, Namespace: release.Namespace}, live) {
				secrets[v.secret] = live
			}
		}
		v.live = fields.TextAt(secrets[v.secret], "data", v.key)
		if v.live != "" {
			found = append(found, v)
		}
	}
	return found, nil
}

// choosePins returns the result for each call. It leaves out a call whose keys have different live values, and a value of
// several lines, which could add fields to the chart's output.
func choosePins(values []randomValue) map[int]string {
	texts := map[int]sets.Set[string]{}
	for _, v := range values {
		text := []byte(v.live)
		for range v.encodings {
			text, _ = object.DecodeBase64(string(text))
		}
		texts[v.call] = texts[v.call].Clone().Insert(string(text))
	}
	pins := map[int]string{}
	for call, all := range texts {
		text := all.UnsortedList()[0]
		if len(all) == 1 && text != "" && !strings.ContainsAny(text, "\r\n\u0085\u2028\u2029") {
			pins[call] = text
		}
	}
	return pins
}
