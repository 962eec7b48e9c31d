package effects

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// creatorIndex finds the few objects that may create a missing one, so that mayCreate needn't ask all.
type creatorIndex struct {
	// byWord has the objects that declares or isProgramFor may connect with a name.
	byWord map[word][]object.Ref
	// byAccount has the workloads of each ServiceAccount.
	byAccount map[object.Ref][]object.Ref
	// reflected has the kinds and names that a controller copies into other namespaces.
	reflected map[object.Ref]bool
}

// word is a name or a part of a text. An empty namespace means all namespaces.
type word struct{ namespace, text string }

func newCreatorIndex(all, hooks view.Bodies) creatorIndex {
	index := creatorIndex{map[word][]object.Ref{}, map[object.Ref][]object.Ref{}, map[object.Ref]bool{}}
	for ref, body := range all {
		index.reflected[findReflected(ref, body)] = true
		add := func(namespace string, value any) {
			visitWords(value, func(text string) {
				key := word{namespace, text}
				if len(index.byWord[key]) == 0 || index.byWord[key][len(index.byWord[key])-1] != ref {
					index.byWord[key] = append(index.byWord[key], ref)
				}
			})
		}
		switch {
		case kinds.IsWorkload(ref):
			pod := kinds.PodSpec(ref, body)
			index.byAccount[readAccount(ref, pod)] = append(index.byAccount[readAccount(ref, pod)], ref)
			if ref.Group == "batch" || hooks[ref] != nil {
				add("", kinds.ListArguments(pod))
			}
			for _, s := range listStorage(ref, body) {
				if s.template != nil {
					add(ref.Namespace, strings.Join(s.claims, " "))
				}
			}
		case ref.GroupKind() != kinds.CustomResourceDefinition:
			add(ref.Namespace, []any{withDashes(ref.Name), body["spec"], fields.MapAt(body, "metadata", "annotations")})
		}
	}
	return index
}

// findReflected returns the kind and name that an object asks Reflector, Replicator or Config Syncer to
// copy. The result is zero for other objects.
func findReflected(ref object.Ref, body map[string]any) object.Ref {
	copied := object.Ref{Kind: ref.Kind, Name: ref.Name}
	meta := fields.MapAt(body, "metadata")
	if ref.Kind == "Certificate" {
		copied = newRef(kinds.Secret, "", fields.TextAt(body, "spec", "secretName"))
		meta = fields.MapAt(body, "spec", "secretTemplate")
	}
	for key := range fields.MapAt(meta, "annotations") {
		if isReplicationKey(key) {
			return copied
		}
	}
	return object.Ref{}
}

func isReplicationKey(key string) bool {
	return key == "reflector.v1.k8s.emberstack.com/reflection-auto-enabled" ||
		key == "kubed.appscode.com/sync" ||
		strings.HasPrefix(key, "replicator.v1.mittwald.de/replicate-to")
}

// findByName returns the objects that mention a name, or are named like a part of it.
func (index creatorIndex) findByName(wanted object.Ref) []object.Ref {
	texts := []string{wanted.Name}
	parts := strings.Split(withDashes(wanted.Name), "-")
	for from := range parts {
		for to := from; to < len(parts); to++ {
			texts = append(texts, strings.Join(parts[from:to+1], "-"))
		}
	}
	var found []object.Ref
	for _, text := range texts {
		for _, ref := range slices.Concat(index.byWord[word{wanted.Namespace, text}], index.byWord[word{"", text}]) {
			if text == wanted.Name || withDashes(ref.Name) == text {
				found = append(found, ref)
			}
		}
	}
	return found
}

func withDashes(name string) string { return strings.ReplaceAll(name, ".", "-") }

// visitWords calls visit with each word of the texts in a value.
func visitWords(value any, visit func(string)) {
	switch v := value.(type) {
	case string:
		for text := range strings.FieldsFuncSeq(v, func(r rune) bool { return strings.ContainsRune("=/,;\"' \t\n", r) }) {
			visit(text)
		}
	case []any:
		for _, item := range v {
			visitWords(item, visit)
		}
	case map[string]any:
		for _, inner := range v {
			visitWords(inner, visit)
		}
	}
}

// mentions reports whether a text in a value has this word.
func mentions(value any, wanted string) (found bool) {
	visitWords(value, func(text string) { found = found || text == wanted })
	return found
}
