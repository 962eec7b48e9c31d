package rollback

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// A rollback leaves a CustomResourceDefinition at its current version, so its objects must fit that version.

func describeKeptDefinitions(refs []object.Ref) string {
	return "a rollback leaves these definitions at their current version: " + wording.List(refs, maxNames)
}

// followDefinitions handles the objects whose API version a live definition no longer serves. Without a conversion
// webhook, the server converts an object by changing its apiVersion, and so does the rollback.
func (r *Restoration) followDefinitions(live map[object.Ref]Live) {
	definitions := map[schema.GroupKind]map[string]any{}
	for ref, found := range live {
		if kinds.IsDefinition(ref) && found.Body != nil {
			definitions[kinds.ReadDefinition(found.Body).GroupKind] = found.Body
		}
	}
	var restorable []object.Object
	for _, o := range r.Objects {
		definition := definitions[o.Ref().GroupKind()]
		served := listServedVersions(definition)
		switch {
		case len(served) == 0 || slices.Contains(served, o.GVK().Version):
		case fields.TextAt(definition, "spec", "conversion", "strategy") == "Webhook":
			r.leaveUndone(o.Ref(), "the cluster no longer serves "+o.GVK().GroupVersion().String())
			continue
		default:
			o.Body = fields.Copy(o.Body)
			o.Body["apiVersion"] = o.Ref().Group + "/" + served[0]
			r.converted = append(r.converted, o.Ref())
		}
		restorable = append(restorable, o)
	}
	r.Objects = restorable
}

// listServedVersions returns the stored version first, if it is served.
func listServedVersions(definition map[string]any) (names []string) {
	versions, _ := object.Field(definition, "spec", "versions").([]any)
	for _, version := range versions {
		name, _ := object.Field(version, "name").(string)
		switch {
		case object.Field(version, "served") != true:
		case object.Field(version, "storage") == true:
			names = slices.Insert(names, 0, name)
		default:
			names = append(names, name)
		}
	}
	return names
}

// onlyAddsFields reports whether a part of a definition accepts and serves all that an earlier version did. key is the name
// of that part.
func onlyAddsFields(earlier, now any, key string) bool {
	switch old := earlier.(type) {
	case map[string]any:
		current, _ := now.(map[string]any)
		return !slices.ContainsFunc(fields.Keys(old, current), func(name string) bool {
			if key == "properties" {
				return old[name] != nil && !onlyAddsFields(old[name], current[name], "")
			}
			isForPeople := slices.Contains([]string{"description", "additionalPrinterColumns", "shortNames", "categories"}, name)
			isFirstField := name == "properties" && old[name] == nil
			return !isForPeople && !isFirstField && name != bundleField && !onlyAddsFields(old[name], current[name], name)
		})
	case []any:
		current, _ := now.([]any)
		if key == "versions" { // a further version does no harm while the earlier one is still stored
			find := matchItems(old, current)
			current = nil
			for i := range old {
				current = append(current, find(i))
			}
		}
		for i := range old {
			if len(old) != len(current) || !onlyAddsFields(old[i], current[i], "") {
				return false
			}
		}
		return len(old) == len(current)
	}
	return earlier != nil && object.Equal(earlier, now)
}
