package rules

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// Labels that kapp sets on the objects that it applies.
const (
	KappApp         = "kapp.k14s.io/app"
	KappAssociation = "kapp.k14s.io/association"
)

// WithInjected returns the desired object with kapp's labels copied from the live object: its own
// and the additionalLabels of the configuration. It copies them only in selectors, Pod templates
// and claim templates, and only if the files don't set them.
// Without these labels the update would have to change an immutable selector and replace every Pod.
// Nothing depends on the labels in other places, such as the object's own metadata.
func WithInjected(c *Config, s *openapi.Schema, desired, live map[string]any) map[string]any {
	for _, place := range injectedPlaces(object.RefOf(live).GroupKind()) {
		for _, label := range injectedLabels(c, s, place, live) {
			path := append(slices.Clone(place), PathPart{Key: label})
			for _, p := range concrete(path, s, live) {
				// Don't create a selector that the files don't have.
				selector := place[len(place)-1].Key != "labels"
				isOmitted := !fields.Lookup(desired, p).OK && reaches(&fields.Finder{}, desired, p)
				if isOmitted && (!selector || fields.Lookup(desired, p[:len(p)-1]).OK) {
					desired = fields.Set(desired, p, fields.Lookup(live, p).V)
				}
			}
		}
	}
	return desired
}

// injectedLabels returns the labels that kapp may have put into a place. Labels of the
// configuration count only beside kapp's own labels, since otherwise the files had them.
func injectedLabels(c *Config, s *openapi.Schema, place RulePath, live map[string]any) []string {
	own := []string{KappApp, KappAssociation}
	byKapp := slices.ContainsFunc(own, func(label string) bool {
		return len(concrete(append(slices.Clone(place), PathPart{Key: label}), s, live)) > 0
	})
	if c == nil || !byKapp {
		return own
	}
	return append(own, slices.Sorted(maps.Keys(c.AdditionalLabels))...)
}

// injectedPlaces returns the maps with labels that selectors depend on.
func injectedPlaces(gk schema.GroupKind) []RulePath {
	const all = "*"
	at := func(keys ...string) RulePath {
		path := make(RulePath, len(keys))
		for i, key := range keys {
			path[i] = PathPart{Key: key}
			if key == all {
				path[i] = PathPart{All: true}
			}
		}
		return path
	}
	selector := at("spec", "selector", "matchLabels")
	template := at("spec", "template", "metadata", "labels")
	switch gk {
	case kinds.Service:
		return []RulePath{at("spec", "selector")}
	case kinds.StatefulSet:
		return []RulePath{selector, template, at("spec", "volumeClaimTemplates", all, "metadata", "labels")}
	case kinds.Deployment,
		kinds.ReplicaSet,
		kinds.DaemonSet:
		return []RulePath{selector, template}
	case kinds.Job:
		return []RulePath{template}
	case kinds.CronJob:
		return []RulePath{at("spec", "jobTemplate", "spec", "template", "metadata", "labels")}
	case kinds.PodDisruptionBudget:
		return []RulePath{selector}
	default:
		return nil
	}
}
