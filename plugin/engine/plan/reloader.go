package plan

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const (
	reloaderDomain = "reloader.stakater.com/"
	waveAnnotation = "wave.pusher.com/update-on-config-change"
)

// Reloader has the annotations of a workload for Stakater's Reloader and for Wave.
type Reloader map[string]any

// ReadReloader reads the annotations of a workload and its Pod template, or of a Pod.
func ReadReloader(sources ...map[string]any) Reloader {
	found := Reloader{}
	for _, source := range sources {
		for key, value := range fields.MapAt(source, "metadata", "annotations") {
			if key == waveAnnotation || strings.Contains(key, reloaderDomain) {
				found[key] = value
			}
		}
	}
	return found
}

// Watches reports whether a change of a ConfigMap or Secret restarts the workload. isUsed says that its Pods read that object.
func (r Reloader) Watches(config object.Ref, body map[string]any, isUsed bool) bool {
	kind := strings.ToLower(config.Kind)
	marks := fields.MapAt(body, "metadata", "annotations")
	switch {
	case r[waveAnnotation] == "true" && isUsed:
		return true
	case marks[reloaderDomain+"ignore"] == "true", r.hasName(kind+"s.exclude."+reloaderDomain+"reload", config.Name):
		return false
	case r.hasName(kind+"."+reloaderDomain+"reload", config.Name):
		return true
	}
	isAutomatic := r[reloaderDomain+"auto"] == "true" || r[kind+"."+reloaderDomain+"auto"] == "true"
	isMatch := r[reloaderDomain+"search"] == "true" && marks[reloaderDomain+"match"] == "true"
	return isUsed && (isAutomatic || isMatch)
}

// hasName reports whether one of the patterns in an annotation matches a name.
func (r Reloader) hasName(key, name string) bool {
	return slices.ContainsFunc(SplitList(fields.TextAt(r, key)), func(pattern string) bool {
		if regexp.QuoteMeta(pattern) == pattern {
			return pattern == name
		}
		matches, err := regexp.MatchString("^(?:"+pattern+")$", name)
		return err == nil && matches
	})
}
