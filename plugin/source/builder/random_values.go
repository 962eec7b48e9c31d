package builder

import (
	"cmp"
	"context"
	"encoding/base64"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A chart without lookup makes a new password in each run. If that is a whole secret value, its call can return the live
// value instead. The chart's copies and checksums of the password then stay the same too.

// maxEncodings allows for a password that is itself the base64 of a random text.
const maxEncodings = 2

// randomValue is a secret value that comes from one call of a random function.
type randomValue struct {
	links.Setting
	// call is a position in chart.Result.RandomTexts. encodings is how often that result is put into base64 for the
	// Secret's data. It is 0 for randBytes, which returns base64.
	call      int
	encodings int
	// live is the value in the cluster, in base64.
	live string
}

// keepRandomValues renders the release again with the live values. If that doesn't keep them, it returns its arguments,
// and the plan warns.
func (m modes) keepRandomValues(ctx context.Context, release chart.Release, first content) (modes, content, error) {
	if m.Cluster == nil || m.History == nil || m.HelmUpgrade != nil || m.Constants || m.Unresolved {
		return m, first, nil
	}
	result, err := m.renderings.Render(ctx, release, chart.NoSample) // the release has this rendering already
	if err != nil {
		return m, first, err
	}
	generator := m.newSecretGenerator(release, result)
	if len(generator.rendered) == 0 {
		return m, first, nil
	}
	cluster := m.newLiveValues(release, result)
	replaced := cluster.findReplaced(ctx, generator.rendered)
	values := cluster.complete(ctx, matchCalls(generator.rendered, result.RandomTexts), replaced)
	if cluster.err != nil {
		return m, first, cluster.err
	}
	if len(result.Lookups) > 0 { // such a chart may only make a new value once, because its values ask for a rotation
		values = selectGenerated(ctx, generator, values)
	}
	m, all := m.renderWithLiveValues(ctx, release, first, values)
	result, err = m.renderings.Render(ctx, release, chart.NoSample)
	if err != nil {
		return m, all, err
	}
	generator = m.newSecretGenerator(release, result)
	for _, v := range matchCalls(generator.rendered, result.RandomTexts) {
		m.noteChartSecrets([]string{result.RandomTexts[v.call]})
	}
	all.releases[0].LostValues = listLostValues(ctx, generator, replaced)
	return m, all, nil
}

// selectGenerated returns the values that would change in every run. It returns none if that is unknown.
func selectGenerated(ctx context.Context, generator SecretGenerator, values []randomValue) []randomValue {
	candidates := sets.New[string]()
	for _, v := range values {
		candidates.Insert(generator.rendered[v.Setting])
	}
	generated, err := generator.FindGenerated(ctx, candidates)
	if err != nil { // the plan meets the same error
		return nil
	}
	return slice.Filter(values, func(v randomValue) bool { return generated.Has(generator.rendered[v.Setting]) })
}

// renderWithLiveValues returns m and first unless the new rendering has the live values.
func (m modes) renderWithLiveValues(ctx context.Context, release chart.Release, first content, values []randomValue) (modes, content) {
	pins := choosePins(values)
	if len(pins) == 0 {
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
	rendered := collectSecretValues(listTemplated(result.Objects, result.Hooks), release.Namespace)
	kept := map[object.Ref][]string{}
	for _, v := range values {
		if _, isPinned := pins[v.call]; !isPinned {
			continue
		}
		if rendered[v.Setting] != v.live { // YAML may read an unquoted value in another way
			return m, first
		}
		kept[v.Holder] = append(kept[v.Holder], v.Key)
	}
	second.releases[0].KeptValues = kept
	m.noteChartSecrets(slices.Collect(maps.Values(pins))) // two calls may now have one text, which matchCalls leaves out
	return again, second
}

// listLostValues returns the replaced values whose successors are generated, or may be.
func listLostValues(ctx context.Context, generator SecretGenerator, replaced map[links.Setting]replacedValue) (lost []LostValue) {
	for _, successor := range slices.SortedFunc(maps.Keys(replaced), compareSettings) {
		value := generator.rendered[successor]
		if value == replaced[successor].value {
			continue
		}
		generated, err := generator.FindGenerated(ctx, sets.New(value))
		if err != nil || generated.Has(value) {
			lost = append(lost, LostValue{Earlier: replaced[successor].Setting, Successor: successor})
		}
	}
	return lost
}

func compareSettings(a, b links.Setting) int {
	return cmp.Or(object.CompareRefs(a.Holder, b.Holder), cmp.Compare(a.Key, b.Key))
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
			found.Setting = place
			values = append(values, found)
		}
	}
	slices.SortFunc(values, func(a, b randomValue) int { return compareSettings(a.Setting, b.Setting) })
	return values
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
