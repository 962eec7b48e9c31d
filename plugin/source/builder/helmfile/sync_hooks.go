package helmfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// findSyncHooks returns a mistake for each event of a release's hooks that a deployment with helmfile has, but
// "helmfile template" lacks.
func (s state) findSyncHooks(release part) (mistakes []yamlio.Finding) {
	for _, event := range []string{"preapply", "presync", "postsync"} {
		if !slices.Contains(scalarsIn(release.Hooks), scalar{key: "events", value: event}) {
			continue
		}
		mistakes = append(mistakes, yamlio.Finding{
			File: s.source,
			Line: findLine(s.source, release.Name, event),
			Text: fmt.Sprintf("release %s has a %s hook, which this plugin doesn't run: "+
				"move its command into your pipeline or into a hook of the chart", release.Name, event),
			IsMistake: true,
		})
	}
	return mistakes
}

// findLine returns the first line with an event after the name of a release, or 0. helmfile reports no lines.
func findLine(path, name, event string) int {
	data, err := readRegular(path)
	if err != nil {
		return 0
	}
	hasBegun := false
	for i, line := range strings.Split(string(data), "\n") {
		hasBegun = hasBegun || (strings.Contains(line, "name") && hasWord(line, name))
		if hasBegun && hasWord(line, event) {
			return i + 1
		}
	}
	return 0
}
