package mask

import (
	"regexp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// A Secret named keycloak-database may hold the user "keycloak". The diff prints that name, so a mask in a message would
// protect nothing, and the reader couldn't find the object.

// objectName matches "Secret shop/db" and "Deployment.apps web". Its groups are the kind, and the name with its namespace.
var objectName = regexp.MustCompile(`\b([A-Z][A-Za-z0-9]*)(?:\.[a-z0-9.-]+)? ((?:[a-z0-9-]+/)?[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)\b`)

// addObjectNames notes the Secrets among the bodies, and the other objects whose names contain a secret.
// Call it before s is shared.
func (s *Secrets) addObjectNames(bodies []map[string]any) {
	if s == nil {
		return
	}
	for _, body := range bodies {
		ref := object.RefOf(body)
		name := ref.Namespace + "/" + ref.Name
		if ref.Name != "" && (ref.Kind == "Secret" || s.matcher.isIn(name)) {
			s.objectNames = append(s.objectNames, ref.Kind+" "+name, ref.Kind+" "+ref.Name)
		}
	}
	s.objectNames = sortedSet(s.objectNames)
}

// keepObjectNames unmarks the name of a known object where it follows the object's kind. If a secret reaches
// beyond the name, the name stays hidden too.
func (s *Secrets) keepObjectNames(text string, hidden []bool) {
	if len(s.objectNames) == 0 || !slices.Contains(hidden, true) {
		return
	}
	for _, match := range objectName.FindAllStringSubmatchIndex(text, -1) {
		kind := text[match[2]:match[3]]
		from := match[4]
		to := match[5]
		_, isKnown := slices.BinarySearch(s.objectNames, kind+" "+text[from:to])
		reachesBeyond := hidden[from-1] || (to < len(text) && hidden[to])
		if isKnown && !reachesBeyond {
			clear(hidden[from:to])
		}
	}
}
