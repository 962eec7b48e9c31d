package nelm

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Note is a problem of an annotation.
type Note struct {
	Annotation string
	// Text is a sentence without the name of the annotation. For a fault, it quotes the
	// value.
	Text string
	// Fault means that the object can't be deployed. Otherwise the annotation has no
	// effect, here or in Deckhouse.
	Fault bool
}

const unknownText = "is unknown and has no effect"

// Notes lists the problems of an object's annotations, sorted by name: invalid values,
// unknown annotations, and annotations without effect.
func Notes(o object.Object) []Note {
	a := read(o)
	a.rules()
	out := a.faults
	for _, key := range a.keys() {
		entry, ok := findEntry(key)
		switch {
		case ok && entry.Without != "":
			out = append(out, Note{Annotation: key, Text: "has no effect: " + entry.Without})
		case ok && entry.IsObsolete:
			out = append(out, Note{Annotation: key, Text: "Deckhouse ignores it: use " + deployDependencyPrefix + "ID with kind, version and name"})
		case !ok && isNelms(key):
			out = append(out, Note{Annotation: key, Text: unknownText})
		case key == DeployOnAnnotation && strings.Contains(a.text(key), string(Uninstall)):
			out = append(out, Note{Annotation: key, Text: "Deckhouse refuses the word uninstall: use delete"})
		case strings.HasPrefix(key, deleteDependencyPrefix) && strings.Contains(a.text(key), "external=true"):
			out = append(out, Note{Annotation: key, Text: "has no effect: " + onlyInDeckhouse})
		}
	}
	slices.SortStableFunc(out, func(a, b Note) int { return cmp.Compare(a.Annotation, b.Annotation) })
	return out
}

// findEntry finds an annotation in the catalogue. An exact name takes precedence over a
// pattern.
func findEntry(key string) (Entry, bool) {
	all := Catalogue()
	if i := slices.IndexFunc(all, func(e Entry) bool { return e.Name == key }); i >= 0 {
		return all[i], true
	}
	i := slices.IndexFunc(all, func(e Entry) bool {
		before, behind, open := strings.Cut(e.Name, "*")
		return open &&
			strings.HasPrefix(key, before) &&
			strings.HasSuffix(key, behind) &&
			len(key) > len(before)+len(behind)
	})
	if i < 0 {
		return Entry{}, false
	}
	return all[i], true
}
