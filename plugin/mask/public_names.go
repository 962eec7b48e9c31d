package mask

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A Secret of the Deployment keycloak may hold the user "keycloak". The diff prints that name, so a mask in a message would
// protect nothing, and the reader couldn't find the object.

// listPublicNames returns those of listOwnNames, and the names that an object refers to.
func listPublicNames(body map[string]any) []string {
	names := listOwnNames(body)
	for _, link := range links.Find(object.RefOf(body), body) {
		names = append(names, link.Target.Name)
		names = append(names, link.Keys...)
	}
	return names
}

// listOwnNames returns the name and the namespace of an object, and the names and images of its containers.
func listOwnNames(body map[string]any) []string {
	ref := object.RefOf(body)
	return append(listImages(body), ref.Name, ref.Namespace)
}

// listImages returns the images of an object, and the names of its containers.
func listImages(body map[string]any) (names []string) {
	if kinds.IsDefinition(object.RefOf(body)) { // its schema is large, and has no container
		return nil
	}
	for _, at := range slice.Filter(findScalars(body["spec"], object.Path{"spec"}, nil, isText), isImageOrContainerName) {
		names = append(names, leafTexts(at.In(body))...)
	}
	return names
}

// WithNames returns secrets that don't hide these names in messages, or those of the bodies. Without secrets it returns nil.
func (s *Secrets) WithNames(bodies []map[string]any, names ...string) *Secrets {
	if s == nil {
		return nil
	}
	return s.With(newSecrets(secretLists{publicNames: append(s.listVisibleNames(bodies), names...)}))
}

// listVisibleNames returns the names that a diff of the bodies prints. It hides an image with a value of a secret source.
func (s *Secrets) listVisibleNames(bodies []map[string]any) (names []string) {
	sources := s.withoutGuesses()
	for _, body := range bodies {
		ref := object.RefOf(body)
		names = append(names, ref.Name, ref.Namespace)
		for _, image := range listImages(body) {
			if !sources.In(image) {
				names = append(names, image)
				names = append(names, strings.FieldsFunc(image, func(c rune) bool { return c == '/' || c == ':' })...)
			}
		}
	}
	return names
}

// passwordLead matches the text before a value that isn't meant as a name.
var passwordLead = regexp.MustCompile(`(?i)((pass(w(or)?d|phrase)?|pwd|token|credentials?)s?\W*( is\W+)?|(secret|key)["']?\s*[:=]\W*|\w:)$`)

// maxLeadBytes limits the text that passwordLead reads.
const maxLeadBytes = 32

// keepNames unmarks each secret that is a public name, or a part of one. If a secret reaches beyond the name, the name
// stays hidden too.
func (s *Secrets) keepNames(text string, hidden []bool) {
	isInName := func(i int) bool {
		return i >= 0 && i < len(text) && (hidden[i] || isLetterOrDigit(rune(text[i])) || text[i] == '-' || text[i] == '_')
	}
	for from := 0; from < len(text); from++ {
		if !hidden[from] {
			continue
		}
		to := from
		for isInName(from - 1) {
			from--
		}
		secretEnd := to
		for ; isInName(to); to++ {
			if hidden[to] {
				secretEnd = to + 1
			}
		}
		// The name of a Pod begins with that of its workload.
		isName := s.isPublicName(text[from:to]) || (strings.HasPrefix(text[secretEnd:], "-") && s.isPublicName(text[from:secretEnd]))
		if isName && !passwordLead.MatchString(text[max(0, from-maxLeadBytes):from]) {
			clear(hidden[from:to])
		}
		from = to
	}
}

func (s *Secrets) isPublicName(name string) bool {
	return slices.ContainsFunc(s.layers, func(l *layer) bool { return isInSorted(l.publicNames, name) })
}
