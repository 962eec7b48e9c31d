package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// IsRisky reports whether a change ranks above the others of its object. Permissions keep their order.
func (o Object) IsRisky(c Change) bool {
	r, isRisk := o.findRisk(c)
	return (isRisk && r.kind != plan.RiskPermission) || c.LowersVersion() || (o.isInWorkloadSpec(c) && o.weakensSecurity(c))
}

// findRisk leaves out the version labels, which many objects share, and what listNewPrivileges finds.
func (o Object) findRisk(c Change) (found risk, isRisk bool) {
	if len(c.Path) == 0 || c.Reordered || c.Difference.Verdict == plan.VerdictRelease {
		return risk{}, false
	}
	key := c.Path[len(c.Path)-1].Name
	switch {
	case o.IsDefinition():
		return o.findSchemaRisk(c)
	case c.IsPermission && c.After.OK && !c.IsCovered:
		return risk{kind: plan.RiskPermission, format: "grants new permissions"}, true
	case o.isBinding() && c.After.OK && (c.Path[0].Name == "subjects" || c.Path[0].Name == "roleRef"):
		return risk{kind: plan.RiskPermission, format: "grants new permissions"}, true
	case c.After.V == "" && mask.HasPlaceholder(fmt.Sprint(c.Before.V)) && o.emptiedKeys == nil:
		return newEmptiedRisk(c.nameField()), true
	case c.LowersVersion() && !c.IsVersionLabel():
		return risk{plan.RiskLowerVersion, "gets a lower version of %s", c.describeVersions()}, true
	case c.raisesMajorVersion():
		return risk{plan.RiskMajorVersion, "gets a new major version of %s", c.describeVersions()}, true
	case !o.isInWorkloadSpec(c):
		return risk{}, false
	case o.Kind == "NetworkPolicy" || o.Kind == "PodDisruptionBudget":
		return risk{plan.RiskPolicy, "changes its %s", c.Path[min(1, len(c.Path)-1)].Name}, !o.hasSamePolicy()
	case c.losesProbe():
		return risk{plan.RiskLostProbe, "loses its %s probe", strings.TrimSuffix(key, "Probe")}, true
	case c.losesLimit() && (key == "limits" || key == "resources"):
		return risk{kind: plan.RiskLostLimit, format: "loses its limits"}, true
	case c.losesLimit():
		return risk{plan.RiskLostLimit, "loses its %s limit", key}, true
	case o.weakensSecurity(c) && !c.onlyGrantsHostAccess():
		return risk{plan.RiskPrivilege, "weakens %s", c.nameSecurityField()}, true
	}
	return risk{}, false
}

// isInWorkloadSpec is also true for the spec of a policy or a custom resource.
func (o Object) isInWorkloadSpec(c Change) bool {
	return len(c.Path) > 0 && c.Path[0].Name == "spec" && !o.IsDefinition()
}

func (o Object) isBinding() bool {
	return (o.Kind == "RoleBinding" || o.Kind == "ClusterRoleBinding") && strings.HasPrefix(o.APIVersion, "rbac.authorization.k8s.io/")
}

func (o Object) findSchemaRisk(c Change) (found risk, isRisk bool) {
	place, isInSchema := o.LocateInSchema(c.Path)
	switch {
	case o.LosesField(c) && !isInSchema:
		return risk{kind: plan.RiskLostField, format: "loses a version"}, true
	case o.LosesField(c) && len(place.Fields) > 0:
		return risk{plan.RiskLostField, lostFieldsFormat, strings.Join(place.Fields, ".")}, true
	case isInSchema && place.readKeyword() == "enum" && len(place.Keyword) == 2 && c.Before.OK && len(place.Fields) > 0:
		return risk{plan.RiskLostField, "no longer allows %s", fmt.Sprint(place.Fields[len(place.Fields)-1], " ", c.Before.V)}, true
	}
	return risk{}, false
}

func newEmptiedRisk(name string) risk { return risk{plan.RiskEmptySecret, "%s is now empty", name} }

// listEmptiedKeys compares the unmasked versions of a Secret. It only names keys that the masked one shows.
func listEmptiedKeys(before, after, masked map[string]any) (keys []string) {
	if !object.IsSecret(after) || before == nil {
		return nil
	}
	old := fields.MapAt(object.FoldStringData(before), "data")
	next := fields.MapAt(object.FoldStringData(after), "data")
	for _, key := range fields.Keys(fields.MapAt(masked, "data"), fields.MapAt(masked, "stringData")) {
		if fields.TextAt(old, key) != "" && next[key] == "" {
			keys = append(keys, key)
		}
	}
	return keys
}

// nameField returns the last key of a path, or the name of a variable.
func (c Change) nameField() string {
	n := len(c.Path)
	if n > 1 && c.Path[n-1].Name == "value" {
		n--
	}
	return c.Path[n-1].Name
}

func (c Change) nameSecurityField() string {
	if c.Path.hasKey("capabilities") {
		return "capabilities"
	}
	return c.nameField()
}

// onlyGrantsHostAccess reports whether listNewPrivileges says all about a change.
func (c Change) onlyGrantsHostAccess() bool {
	key := c.nameField()
	isOnlyPrivileged := len(asMap(c.After.V)) == 1 && asMap(c.After.V)["privileged"] == true
	return c.After.OK && (key == "privileged" || isOnlyPrivileged || slices.Contains(listHostNamespaces(), key))
}

// listNewPrivileges compares whole Pods, so it also finds those of a new container or a new object.
func (o Object) listNewPrivileges() (risks []risk) {
	earlier := map[[2]any]bool{}
	for _, f := range (Object{After: o.Before}).ListHostAccess() {
		for _, value := range f.Values {
			earlier[[2]any{f.Label, value}] = true
		}
	}
	for _, f := range o.ListHostAccess() {
		for _, value := range f.Values {
			switch {
			case earlier[[2]any{f.Label, value}]:
			case f.Label == privilegedLabel && o.Before == nil:
				risks = append(risks, risk{kind: plan.RiskPrivilege, format: "is privileged"})
			case f.Label == privilegedLabel:
				risks = append(risks, risk{kind: plan.RiskPrivilege, format: "becomes privileged"})
			default:
				risks = append(risks, risk{plan.RiskPrivilege, "gets %s", strings.TrimSpace(fmt.Sprint(f.Label, " ", value))})
			}
		}
	}
	return risks
}

// listLowLimits returns the limits that are now below their requests. The server refuses such a Pod.
func (o Object) listLowLimits() (risks []risk) {
	list := func(body map[string]any) (names []string) {
		for _, container := range kinds.Containers(findPodSpec(body)) {
			resources := fields.MapAt(container, "resources")
			for _, name := range fields.SortedKeys(fields.MapAt(resources, "limits")) {
				limit, limitErr := resource.ParseQuantity(fmt.Sprint(object.Field(resources, "limits", name)))
				request, requestErr := resource.ParseQuantity(fmt.Sprint(object.Field(resources, "requests", name)))
				if limitErr == nil && requestErr == nil && limit.Cmp(request) < 0 {
					names = append(names, fmt.Sprintf("%s of %s", name, container["name"]))
				}
			}
		}
		return names
	}
	earlier := list(o.Before)
	for _, name := range slice.Reject(list(o.After), func(name string) bool { return slices.Contains(earlier, name) }) {
		risks = append(risks, risk{plan.RiskLowLimit, "has a limit below its request: %s", name})
	}
	return risks
}

func (c Change) isRemoval() bool { return c.Before.V != nil && c.After.V == nil }

func (p Path) hasKey(key string) bool { return slices.Contains(p, Step{Name: key}) }

func (c Change) losesProbe() bool {
	probes := []string{"livenessProbe", "readinessProbe", "startupProbe"}
	return c.isRemoval() && slices.Contains(probes, c.Path[len(c.Path)-1].Name)
}

func (c Change) losesLimit() bool {
	if !c.isRemoval() || !c.Path.hasKey("resources") {
		return false
	}
	return c.Path.hasKey("limits") || len(asMap(asMap(c.Before.V)["limits"])) > 0
}

// weakensSecurity reports whether a restriction of a Pod is removed or switched off, or a privilege is added.
func (o Object) weakensSecurity(c Change) bool {
	key := c.Path[len(c.Path)-1].Name
	switch {
	case slices.Contains(listHostNamespaces(), key):
		return c.After.V == true
	case key == "automountServiceAccountToken":
		return c.Before.V == false
	case !c.Path.hasKey("securityContext"), o.onlySpellsDefaults(c):
		return false
	case c.Path.hasKey("add"): // capabilities
		return c.After.OK
	case c.isRemoval():
		return !grantsPrivilege(key, c.Before.V) || asMap(c.Before.V) != nil
	}
	return grantsPrivilege(key, o.readNewSetting(c)) || (c.Path.hasKey("drop") && c.Before.OK)
}

// readNewSetting returns the new value of a change, without the defaults of an added part of a security context.
func (o Object) readNewSetting(c Change) any {
	if c.Before.OK {
		return c.After.V
	}
	return o.dropDefaults(c, c.After.V)
}

// grantsPrivilege reports whether a field of a security context, or one below it, allows more than a safe value does.
func grantsPrivilege(key string, value any) bool {
	for innerKey, inner := range asMap(value) {
		if grantsPrivilege(innerKey, inner) {
			return true
		}
	}
	switch key {
	case "privileged", "allowPrivilegeEscalation":
		return value == true
	case "runAsNonRoot", "readOnlyRootFilesystem":
		return value == false
	case "runAsUser":
		return object.Equal(value, int64(0))
	case "add":
		return len(asList(value)) > 0
	}
	return value == "Unconfined"
}
