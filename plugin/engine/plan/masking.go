package plan

import (
	"slices"
	"sync"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Masking has the facts about an object's secrets that mask rules can't find.
type Masking struct {
	// Recorded selects the values that the record lists as masked. The current rules may not cover
	// them.
	Recorded []mask.Rule
	// Unknown is set if the record doesn't tell which values were masked.
	Unknown bool
	// KnowsSettings is set for an Application if Recorded has all of its secret settings.
	KnowsSettings bool
	// Masker is that of the plan.
	Masker mask.Masker
}

// MaskRules returns the rules of the record, and the configured rules that match the object. config
// may be nil.
func (o *Object) MaskRules(config *rules.Config) []mask.Rule {
	return slices.Concat(rules.MaskRulesFor(config, o.Desired.Body, o.Live, o.Diff.Before), o.recordRules(), o.hideUnknownSettings())
}

// WithoutReplacedValues returns a plan for display that masks the live texts which p changes or removes, except images.
// Use it if the secrets from which the live objects were rendered are unknown.
func (p *Plan) WithoutReplacedValues() *Plan {
	out := *p
	out.Objects = slice.Map(p.Objects, hideReplacedValues)
	out.Hooks = slice.Map(p.Hooks, hideReplacedValues)
	return &out
}

func hideReplacedValues(planned *Object) *Object {
	var finder fields.Finder
	var replaced []object.Path
	for _, d := range planned.Differences {
		path := maskPath(d.At)
		_, wasText := finder.Lookup(planned.Live, d.At).V.(string)
		if wasText && path[len(path)-1] != "image" {
			replaced = append(replaced, path)
		}
	}
	o := withUnknownSecrets(planned)
	o.Predecessor = withUnknownSecrets(o.Predecessor)
	o.Similar = withUnknownSecrets(o.Similar)
	o.Masking.Recorded = slices.Concat(o.Masking.Recorded, mask.HidePaths(o.Ref, replaced))
	return o
}

func withUnknownSecrets(o *Object) *Object {
	if o == nil {
		return nil
	}
	out := *o
	out.Masking.Unknown = true
	return &out
}

// Masker returns the masker of the run with MaskRules.
func (o *Object) Masker(config *rules.Config) mask.Masker {
	return o.Masking.Masker.WithRules(o.MaskRules(config))
}

// Scrub removes the object's secret values from a text of the server. It hides both desired and
// live values, because an admission policy may quote either.
func (o *Object) Scrub(text string) string {
	return o.Masker(nil).ScrubAnswer(text, o.Desired.Body, o.Live)
}

// NewReasonScrubber returns Object.Scrub for the reason why an object isn't ready. An operator may quote any
// Secret that it reads, so the reason of a custom resource loses the secret values of all objects.
func (p *Plan) NewReasonScrubber() func(o *Object, reason string) string {
	newScrubber := sync.OnceValue(func() func(string) string {
		var bodies []map[string]any
		for _, o := range slices.Concat(p.Objects, p.Omitted) {
			bodies = append(bodies, o.Desired.Body, o.Live)
		}
		return p.Masker.WithRules(rules.MaskRules(p.Rules)).Scrubber(bodies...)
	})
	return func(o *Object, reason string) string {
		if reason == "" {
			return ""
		}
		if !kinds.IsBuiltIn(o.Ref.Group) {
			reason = newScrubber()(reason)
		}
		return o.Scrub(reason)
	}
}

// recordRules returns the mask rules that the record has for an object. If the record doesn't tell
// which values are secret, they hide every live value that has left the files. Nothing else would
// recognise a secret among these values.
func (o *Object) recordRules() []mask.Rule {
	switch {
	case !o.Masking.Unknown:
		return o.Masking.Recorded
	case o.Desired.Body == nil:
		return mask.HideValues(o.Ref)
	}
	var left []object.Path
	var finder fields.Finder
	seen := map[string]bool{}
	for _, d := range o.Differences {
		at := d.At
		i := slices.IndexFunc(at, isUnkeyedItem)
		if i >= 0 {
			at = at[:i] // any item of that list may have left
		}
		if seen[at.String()] {
			continue
		}
		seen[at.String()] = true
		desired := finder.Lookup(o.Desired.Body, at)
		if items, isList := desired.V.([]any); isList {
			left = append(left, append(maskPath(at), mask.ItemsExcept(items)))
		} else if !desired.OK && len(at) > 0 {
			left = append(left, maskPath(at))
		}
	}
	return append(mask.HidePaths(o.Ref, left), o.Masking.Recorded...)
}

func isUnkeyedItem(e fieldpath.PathElement) bool { return e.Index != nil || e.Value != nil }

// maskPath converts the path of a field. An item of a list without names becomes all items.
func maskPath(at fieldpath.Path) object.Path {
	path := make(object.Path, len(at))
	for i, element := range at {
		path[i] = "*"
		if element.FieldName != nil {
			path[i] = *element.FieldName
		}
		if element.Key == nil {
			continue
		}
		for _, key := range *element.Key {
			if key.Name == "name" && key.Value.IsString() {
				path[i] = mask.ItemNamed(key.Value.AsString())
			}
		}
	}
	return path
}
