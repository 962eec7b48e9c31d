package run

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// addHiddenPlaces gives a hasher the rules of the files, and the secret settings of Applications. Without a schema, the
// places that the record hides stay hidden, and every new string is suspected.
func (f *builtFiles) addHiddenPlaces(ctx context.Context, hasher mask.Hasher) mask.Hasher {
	settings := map[object.Ref][]mask.Rule{}
	suspects := map[object.Ref][]object.Path{}
	config := f.set.rules
	hasher.Hide = func(body map[string]any) []mask.Rule {
		return append(rules.MaskRulesFor(config, body), settings[object.RefOf(body)]...)
	}
	hasher.Suspects = func(body map[string]any) []object.Path { return suspects[object.RefOf(body)] }
	for _, r := range f.results {
		for _, o := range r.Objects {
			ref := o.Ref()
			if !kinds.IsApplication(ref) {
				continue
			}
			hidden, isKnown := f.conn.settings.FindSecrets(ctx, o.Body)
			e, _ := cmp.Or(f.set.records[r.Manifest], &state.Record{}).Find(ref)
			if !isKnown {
				settings[ref] = append(hidden, mask.HidePaths(ref, e.Outlines.Exclude(e.Hidden))...)
				suspects[ref] = listNewSettings(o, e)
				continue
			}
			settings[ref] = hidden
			suspects[ref] = e.Outlines.Paths() // an unchanged object keeps its hash, even if the schema is readable by now
			if hash, err := hasher.Content(o.Body); err != nil || hash != e.ContentHash {
				delete(suspects, ref)
			}
		}
	}
	return hasher
}

// listNewSettings returns the strings of an Application's settings that its entry doesn't have in plain text.
func listNewSettings(app object.Object, e state.Entry) []object.Path {
	recorded := e.LastApplied()
	return slice.Reject(plan.ListSettingTexts(app.Body), func(at object.Path) bool { return at.In(recorded) == at.In(app.Body) })
}

// findSecrets returns the values of secret sources, and the facts for the password rule.
func (f *builtFiles) findSecrets() *mask.Secrets {
	known := slices.Clone(f.results)
	for _, objects := range f.standIns {
		known = append(known, builder.Result{Objects: objects})
	}
	return builder.SecretsOf(f.results).With(builder.FindInSecrets(known))
}
