package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// orphanKey is the field in the values with the kinds that are deleted together with an
// Application.
const orphanKey = "orphanResources"

const valuesSchema = "openapi/values.yaml"

// checkOrphans checks the list in orphanKey. Users must not be able to change it. It must have the
// kind of every object that survives the uninstallation of the release.
func checkOrphans(p *Package, found func(report.Severity, string, string)) {
	if slices.Contains(p.SettingsProperties, orphanKey) {
		found(report.Error, "openapi/settings.yaml", orphanKey+": move it to values.yaml, or users can choose which objects are deleted")
	}
	listed, wrong := orphanKinds(p.Values[orphanKey])
	if wrong != "" {
		found(report.Error, valuesSchema, orphanKey+": "+wrong+": nothing would be deleted with the Application")
		return
	}
	for _, o := range p.Objects {
		if staysBehind(o) && !slices.ContainsFunc(listed, func(k orphanKind) bool { return k.matches(o) }) {
			found(report.Warning, templateOf(o), nameObject(o)+": outlives the Application: its kind is not in "+orphanKey+" of "+valuesSchema)
		}
	}
}

// orphanKind is an entry of the list. A version without a group matches any group.
type orphanKind struct{ kind, version string }

func (k orphanKind) matches(o object.Object) bool {
	gvk := o.GVK()
	return k.kind == gvk.Kind && (k.version == gvk.Version || k.version == gvk.GroupVersion().String())
}

func orphanKinds(value any) (kinds []orphanKind, wrong string) {
	if value == nil {
		return nil, ""
	}
	list, ok := value.([]any)
	if !ok {
		return nil, "wanted a list of {kind, version}"
	}
	for i, entry := range list {
		item, _ := entry.(map[string]any)
		kind, _ := item["kind"].(string)
		version, _ := item["version"].(string)
		if kind == "" || version == "" || strings.Count(version, "/") > 1 {
			return nil, fmt.Sprintf("entry %d: wanted kind, and version as VERSION or GROUP/VERSION", i+1)
		}
		kinds = append(kinds, orphanKind{kind, version})
	}
	return kinds, ""
}
