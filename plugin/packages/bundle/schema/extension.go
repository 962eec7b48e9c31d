package schema

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// switchKey describes what a change of an enum does. Only user interfaces interpret it, like all extensions with uiPrefix.
const (
	switchKey = "x-deckhouse-enum-switch-settings"
	uiPrefix  = "x-deckhouse-ui-"
)

// knownExtensions lists the other known extensions with the prefixes x-deckhouse- and x-kubernetes-.
// Any further one would silently have no effect.
var knownExtensions = []string{
	rulesKey, kubeRulesKey, immutableKey, grantKey, legacyGrantKey, switchKey,
	"x-kubernetes-int-or-string", "x-kubernetes-preserve-unknown-fields", "x-kubernetes-list-type",
	"x-kubernetes-list-map-keys", "x-kubernetes-map-type", "x-kubernetes-embedded-resource",
}

// checkExtensions warns about extensions without effect.
func (b *builder) checkExtensions(n *node) {
	for _, key := range slices.Sorted(maps.Keys(n.raw)) {
		isReserved := strings.HasPrefix(key, "x-deckhouse-") || strings.HasPrefix(key, "x-kubernetes-")
		isKnown := strings.HasPrefix(key, uiPrefix) || slices.Contains(knownExtensions, key)
		switch {
		case isReserved && !isKnown:
			b.warn(n.at.to(key), "unknown extension, which has no effect")
		case key == switchKey && !isSwitch(n.raw[key]):
			b.warn(n.at.to(key), "wanted a list of {to: […], impact: info, warning or destructive, messages}, found %s: forms ignore it",
				object.TypeName(n.raw[key]))
		}
	}
}

// isSwitch checks a list of {to, impact, messages}.
func isSwitch(v any) bool {
	list, isList := v.([]any)
	for _, item := range list {
		of, _ := item.(map[string]any)
		to, _ := of["to"].([]any)
		impact, given := of["impact"]
		if len(to) == 0 || (given && !slices.Contains([]any{"info", "warning", "destructive"}, impact)) {
			return false
		}
	}
	return isList
}
