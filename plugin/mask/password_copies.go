package mask

import (
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindInManifest returns what the password rule must know about the Secrets among bodies: their names and keys, and
// their generated values. A value that is part of a name or an image is left out.
func FindInManifest(bodies []map[string]any) *Secrets {
	var lists secretLists
	for _, body := range bodies {
		if isSecretObject(body) && body["type"] != "helm.sh/release.v1" {
			lists.secretNames = append(lists.secretNames, listSecretNames(body)...)
			lists.copies = append(lists.copies, listGeneratedValues(body)...)
		}
	}
	lists.copies = dropNames(sortedSet(lists.copies), bodies)
	return newSecrets(lists)
}

// listSecretNames returns the name of a Secret, and those of its keys that have several words.
func listSecretNames(secret map[string]any) []string {
	keys := slice.Filter(slices.Collect(maps.Keys(decodeSecret(secret))), func(key string) bool { return strings.ContainsAny(key, "-_.") })
	return append(keys, object.RefOf(secret).Name)
}

// FindInRecord is [FindInManifest] for the bodies of a record or a revision, whose Secrets have only hashes. It finds the
// words of the other bodies that have one of these hashes.
func (h Hasher) FindInRecord(bodies []map[string]any) *Secrets {
	var lists secretLists
	hashes := sets.New[string]()
	for _, body := range slice.Filter(bodies, isSecretObject) {
		lists.secretNames = append(lists.secretNames, listSecretNames(body)...)
		hashes.Insert(listHashes(body)...)
	}
	if len(hashes) == 0 || len(h.Key) == 0 {
		return newSecrets(lists)
	}
	candidates := Originals{}
	for word := range listRandomWords(bodies) {
		h.add(candidates, []byte(word))
	}
	for hash := range hashes.Intersection(sets.KeySet(candidates)) {
		lists.copies = append(lists.copies, string(candidates[hash]))
	}
	lists.copies = dropNames(sortedSet(lists.copies), bodies)
	return newSecrets(lists)
}

// MayHaveNewCopies reports whether bodies have a text that [FindInManifest] could mask because of a Secret that
// isn't among them. The known bodies are already stored in plain text, so their words don't count.
func MayHaveNewCopies(bodies, known []map[string]any) bool {
	var plain []map[string]any
	own := sets.New[string]()
	for _, body := range bodies {
		if isSecretObject(body) {
			own.Insert(listGeneratedValues(body)...)
		} else {
			plain = append(plain, body)
		}
	}
	words := listRandomWords(plain).Difference(own).Difference(listChecksums(plain))
	if len(words) > 0 {
		words = words.Difference(listRandomWords(known))
	}
	return len(dropNames(sets.List(words), bodies)) > 0
}

// listChecksums returns the annotations with which charts restart Pods after a change of their configuration.
func listChecksums(bodies []map[string]any) sets.Set[string] {
	sums := sets.New[string]()
	for _, body := range bodies {
		annotations, _ := object.Field(body, "spec", "template", "metadata", "annotations").(map[string]any)
		for key, value := range annotations {
			text, _ := value.(string)
			if strings.Contains(key, "checksum") {
				sums.Insert(text)
			}
		}
	}
	return sums
}

func listRandomWords(bodies []map[string]any) sets.Set[string] {
	words := sets.New[string]()
	for _, body := range bodies {
		object.HasScalar(body, func(value any) bool {
			text, _ := value.(string)
			addRandomWords(words, text)
			return false
		})
	}
	return words
}

// addRandomWords splits a text in several ways, because a password may contain punctuation too.
func addRandomWords(words sets.Set[string], text string) {
	for _, separators := range []string{" \t\r\n\"'", " \t\r\n\"'=:@,;&<>()[]{}", " \t\r\n\"'=:@,;&<>()[]{}/?"} {
		for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune(separators, c) }) {
			if looksRandom(word) {
				words.Insert(word)
			}
		}
	}
}

// listGeneratedValues returns the passwords of a URL or a file instead of the whole value. So a certificate doesn't count.
func listGeneratedValues(secret map[string]any) (values []string) {
	for _, content := range decodeSecret(secret) {
		text := strings.TrimSpace(content)
		values = append(values, text)
		values = append(values, password{text: text, spans: findInDocument(text, nil)}.listValues()...)
	}
	return slice.Filter(values, func(value string) bool {
		return looksRandom(value) && !IsKeyed(value) && !isReference(value)
	})
}

// dropNames removes the values that are part of a name or an image.
func dropNames(values []string, bodies []map[string]any) []string {
	if len(values) == 0 {
		return nil
	}
	names := sets.New[string]()
	for _, body := range bodies {
		if body["kind"] != "CustomResourceDefinition" {
			addNames(names, body)
		}
	}
	return slice.Reject(values, sets.New(findPresent(values, names.UnsortedList(), asGuesses)...).Has)
}

func addNames(names sets.Set[string], value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			text, isText := inner.(string)
			if isText && (key == "name" || key == "namespace" || key == "image" || strings.HasSuffix(key, "Name")) {
				names.Insert(text)
			} else if key != "data" && key != "stringData" {
				addNames(names, inner)
			}
		}
	case []any:
		for _, item := range v {
			addNames(names, item)
		}
	}
}

// compileCopies returns a tree of the usual spellings of values. That is much faster than unescaping every text.
func compileCopies(values []string) *patternTree {
	if len(values) == 0 {
		return nil
	}
	var s layer
	for _, value := range values {
		quoted, _ := json.Marshal(value) // a string always encodes
		for _, spelling := range []string{value, url.QueryEscape(value), url.PathEscape(value), strings.Trim(string(quoted), `"`)} {
			s.tree.add(spelling, false)
		}
		s.addEncodings(value)
	}
	return &s.tree
}

func (s *Secrets) findCopies(text string) (found []span) {
	if s == nil {
		return nil
	}
	copies := s.copyMatcher()
	for i := 0; i < len(text) && len(copies) > 0; {
		size := copies.matchLength(text, i)
		if size > 0 {
			found = append(found, span{from: i, to: i + size, isCopy: true})
		}
		i += max(size, 1)
	}
	return found
}

// onlyManifest returns the part of s that [FindInManifest] has found.
func (s *Secrets) onlyManifest() *Secrets {
	if s.isEmpty() {
		return s
	}
	return s.mapLayers(func(l *layer) *layer {
		part := &layer{secretLists: secretLists{copies: l.copies, secretNames: l.secretNames}, copyTree: l.copyTree, messageTree: l.copyTree}
		part.sources = func() *layer { return part }
		return part
	})
}

// isSecretName reports whether a value names a Secret of the manifest, or a key of one. It may begin with a namespace.
func (s *Secrets) isSecretName(value string) bool {
	if s == nil {
		return false
	}
	name := value[strings.LastIndexByte(value, '/')+1:]
	return slices.ContainsFunc(s.layers, func(l *layer) bool { return isInSorted(l.secretNames, name) })
}

// listQuotablePasswords returns the passwords of the bodies that are hidden in messages too. Others could be any word.
func (m Masker) listQuotablePasswords(bodies []map[string]any) (values []string) {
	for _, body := range bodies {
		for _, p := range m.findPasswords(body) {
			values = append(values, slice.Filter(p.listValues(), looksRandom)...)
		}
		if isSecretObject(body) {
			values = append(values, listPasswordParts(body)...)
			continue
		}
		for _, p := range m.findRandomFields(body) {
			values = append(values, p.listValues()...)
		}
	}
	return values
}
