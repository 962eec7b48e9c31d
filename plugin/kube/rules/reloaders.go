package rules

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// HasReloader reports whether a workload has a trace of a controller that restarts it for new settings: an
// annotation or a field manager. c may be nil.
func (c *Config) HasReloader(workload map[string]any) bool {
	for _, part := range []map[string]any{workload, kinds.Template(object.RefOf(workload), workload)} {
		for key := range fields.MapAt(part, "metadata", "annotations") {
			if isReloaderName(key) {
				return true
			}
		}
	}
	return len(c.listReloaders(workload)) > 0
}

// IsPausedByReloader reports whether a reloader has set spec.paused. It does that to collect several changes, and
// then resumes the workload. c may be nil.
func (c *Config) IsPausedByReloader(workload map[string]any) bool {
	ownsPause := func(entry map[string]any) bool { return object.Field(entry, "fieldsV1", "f:spec", "f:paused") != nil }
	return object.Field(workload, "spec", "paused") == true && slices.ContainsFunc(c.listReloaders(workload), ownsPause)
}

func isReloaderName(name string) bool {
	return strings.Contains(strings.ToLower(name), "reloader") || strings.HasPrefix(name, "wave.pusher.com/")
}

// listReloaders returns the entries of managedFields that are named like a reloader, or that have acted like one.
func (c *Config) listReloaders(workload map[string]any) []map[string]any {
	return slice.Filter(fields.MapsAt(fields.MapAt(workload, "metadata"), "managedFields"), func(entry map[string]any) bool {
		manager := fields.TextAt(entry, "manager")
		isByHand := c.IsByHand(manager, fields.TextAt(entry, "operation"))
		return isReloaderName(manager) || (!isByHand && ownsOnlyRestarts(fields.MapAt(entry, "fieldsV1", "f:spec", "f:template")))
	})
}

// ownsOnlyRestarts reports whether the fields of a manager in a Pod template are annotations and variables.
func ownsOnlyRestarts(template map[string]any) bool {
	hasOnly := func(owned map[string]any, keys ...string) bool {
		return sets.New(keys...).Insert(".").IsSuperset(sets.KeySet(owned))
	}
	containers := fields.MapAt(template, "f:spec", "f:containers")
	for key := range containers {
		if !hasOnly(fields.MapAt(containers, key), "f:name", "f:env") {
			return false
		}
	}
	return len(template) > 0 &&
		hasOnly(fields.MapAt(template, "f:metadata"), "f:annotations") &&
		hasOnly(fields.MapAt(template, "f:spec"), "f:containers")
}
