package run

import (
	"regexp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// maxStoredValueBytes limits a value of --set and its variants in a revision.
const maxStoredValueBytes = 4096

// harmlessValue matches the JSON of the values that may be stored although no object shows them.
var harmlessValue = regexp.MustCompile(`^(true|false|null|-?\d{1,4}|""|\[\]|\{\})$`)

// addValues completes the overrides of a revision with what --keep-set needs.
func (f *builtFiles) addValues(r builder.Result, all []history.Override) {
	values := f.listValues(r.Manifest)
	if len(values.Keys) == 0 {
		return
	}
	judge := r.NewFlagJudge(values)
	files := newFileValues(r, f.set.hasher.Key)
	earlier := f.listKept(r.Manifest)
	for i, k := range values.ToKept() {
		at := slices.IndexFunc(all, func(o history.Override) bool { return o.Flag == k.Flag && o.Key == k.Key })
		if at < 0 {
			continue
		}
		o := &all[at]
		o.Reuse = history.Reuse{Replaces: k.Replaces, OfFiles: files.hash(k.Key)}
		if j := slices.IndexFunc(earlier, func(v images.Value) bool { return v.Key == k.Key }); j >= 0 {
			o.Source = earlier[j].Source
			if files.isHiddenBy(earlier[j].Override) { // so the next run reports the change too
				o.Reuse.OfFiles = earlier[j].Reuse.OfFiles
			}
		}
		text := values.Keys[i].Value
		switch {
		case k.Value == nil, len(k.Value) > maxStoredValueBytes, judge.Hides(text):
		case harmlessValue.Match(k.Value):
			o.Value = k.Value
		default:
			if ref, isShown := findShowingObject(r.Objects, f.set.hasher, values.Keys[i]); isShown {
				o.Value = k.Value
				o.Reuse.ShownIn = ref
			} else if !isMasked(r, f.set.hasher, values.Keys[i]) {
				o.Unshown = k.Value
			}
		}
	}
}

// findShowingObject returns an object whose record has the value of a key in plain text.
func findShowingObject(objects []object.Object, hasher mask.Hasher, key override.Key) (object.Ref, bool) {
	text := formatValue(key)
	for _, o := range objects {
		if mask.ShowsText(o.Body, text) && isRecordedPlain(o.Body, hasher, text) {
			return o.Ref(), true
		}
	}
	return object.Ref{}, false
}

// isMasked reports whether an object or a hook has the value of a key, but only masked.
func isMasked(r builder.Result, hasher mask.Hasher, key override.Key) bool {
	text := formatValue(key)
	return slices.ContainsFunc(r.ListBodies(), func(body map[string]any) bool {
		return mask.ShowsText(body, text) && !isRecordedPlain(body, hasher, text)
	})
}

func isRecordedPlain(body map[string]any, hasher mask.Hasher, text string) bool {
	keyed, err := hasher.Keyed(body)
	return err == nil && !state.IsHiddenByAnnotation(body) && (mask.ShowsText(keyed, text) || hasher.Outlines(body).ShowText(text))
}

func formatValue(key override.Key) string {
	if text, isNumber := object.NumberText(key.Typed); isNumber {
		return text
	}
	return key.Value
}
