package mask

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Secrets contains values from a secret source, such as a password manager. It finds
// them in objects and texts: as a whole value, as a number, in a longer text, and
// escaped, encoded or compressed. It doesn't find results that a template computes,
// such as a hash or upper case. A nil *Secrets is empty. It is safe for concurrent use.
//
// Short values occur in many texts by chance, so the length of a value decides where it
// is found:
//
//	8 bytes or more   anywhere in a text or number
//	4 to 7 bytes      as a word: without a letter, digit or one of -_./ next to it
//	1 to 3 bytes      only if it is the whole text, or quoted in a message
//
// The values that [Masker.With] takes from objects are found anywhere from 4 bytes on. These and guessed values may be
// ordinary words, so they don't hide the name or the image of a container.
type Secrets struct {
	// layers are compiled one by one, so a few more secrets cost little.
	layers []*layer
	// matcher is nil if the layers have no values, guesses or contents.
	matcher matcher
	// sources returns the Secrets that have only values.
	sources func() *Secrets
	// copyMatcher finds copies. messageMatcher also finds passwords.
	copyMatcher, messageMatcher func() matcher
}

// maxTrees limits the trees that a search visits.
const maxTrees = 6

// isEmpty reports whether the matcher has nothing to find.
func (s *Secrets) isEmpty() bool { return s == nil || len(s.matcher) == 0 }

// NewSecrets returns the values of secret sources, or nil if there is nothing to hide. If a value
// is a mapping or a list in JSON or YAML, its inner values count too. The lines of a long text also
// count.
func NewSecrets(values ...string) *Secrets {
	var all []string
	for _, value := range values {
		all = append(all, splitSourceValue(value)...)
	}
	return newSecrets(secretLists{values: all})
}

// newSecrets returns the secrets with these values, or nil if there is nothing to hide.
func newSecrets(lists secretLists) *Secrets { return stackLayers(compileLayer(lists)) }

// stackLayers skips nil. It returns nil without any layer.
func stackLayers(layers ...*layer) *Secrets {
	s := &Secrets{layers: slice.Filter(layers, func(l *layer) bool { return l != nil })}
	if len(s.layers) == 0 {
		return nil
	}
	s.matcher = s.collectTrees((*layer).valueTree)
	s.copyMatcher = sync.OnceValue(func() matcher { return s.collectTrees(func(l *layer) *patternTree { return l.copyTree() }) })
	s.messageMatcher = sync.OnceValue(func() matcher { return s.collectTrees(func(l *layer) *patternTree { return l.messageTree() }) })
	s.sources = sync.OnceValue(func() *Secrets { return s.mapLayers(func(l *layer) *layer { return l.sources() }) })
	return s
}

func (s *Secrets) collectTrees(find func(*layer) *patternTree) (trees matcher) {
	for _, l := range s.layers {
		if tree := find(l); tree != nil {
			trees = append(trees, tree)
		}
	}
	return trees
}

func (s *Secrets) mapLayers(convert func(*layer) *layer) *Secrets {
	layers := make([]*layer, len(s.layers))
	for i, l := range s.layers {
		layers[i] = convert(l)
	}
	return stackLayers(layers...)
}

// isDistinctive reports whether a value isn't one of the few words that occur in every file.
func isDistinctive(value string) bool {
	switch strings.ToLower(value) {
	case "", "true", "false", "null", "none", "yes", "no", "on", "off":
		return false
	}
	return true
}

// With returns the union of both sets of secrets.
func (s *Secrets) With(more *Secrets) *Secrets {
	switch {
	case s == nil:
		return more
	case more == nil || more == s:
		return s
	}
	isKnown := func(l *layer) bool { return slices.Contains(s.layers, l) }
	layers := slices.Concat(s.layers, slice.Reject(more.layers, isKnown))
	if len(layers) <= maxTrees {
		return stackLayers(layers...)
	}
	slices.SortStableFunc(layers, func(a, b *layer) int { return b.count() - a.count() })
	smallest := compileLayer(joinLists(layers[maxTrees-1:]))
	return stackLayers(append(layers[:maxTrees-1], smallest)...)
}

// Join returns the union of many sets of secrets. It compiles them once.
func Join(all []*Secrets) *Secrets {
	all = slice.Filter(all, func(s *Secrets) bool { return s != nil })
	if len(all) == 1 {
		return all[0]
	}
	var layers []*layer
	for _, s := range all {
		layers = append(layers, s.layers...)
	}
	return newSecrets(joinLists(layers))
}

// Scrub hides these secrets in a text. It is for a text that is stored, or that the masker of the run sees afterwards.
func (s *Secrets) Scrub(text string) string { return Masker{secrets: s}.Scrub(text) }

// ScrubError is Scrub for an error, see [Masker.ScrubError].
func (s *Secrets) ScrubError(err error) error { return Masker{secrets: s}.ScrubError(err) }

// splitSourceValue returns a value with its inner values and lines.
func splitSourceValue(value string) []string {
	all := []string{value}
	var inner any
	if yamlio.Unmarshal([]byte(value), "", &inner) == nil {
		switch inner.(type) {
		case map[string]any, []any:
			all = append(all, leafTexts(inner)...)
		}
	}
	if strings.Contains(value, "\n") {
		for line := range strings.Lines(value) {
			line = strings.TrimSpace(line)
			if len(line) >= minLineBytes && !strings.HasPrefix(line, "-----") {
				all = append(all, line)
			}
		}
	}
	return all
}

// In reports whether a scalar contains one of the values. It also returns true for
// compressed data that can't be unpacked.
func (s *Secrets) In(value any) bool {
	if s.isEmpty() {
		return false
	}
	text, isText := value.(string)
	if !isText {
		number, ok := object.NumberText(value)
		return ok && s.matcher.isIn(number)
	}
	if s.isInText(text) {
		return true
	}
	layers, complete := unpack(text)
	return !complete || slices.ContainsFunc(layers, s.matcher.isIn)
}

func (s *Secrets) isInText(text string) bool {
	isShort := slices.ContainsFunc(s.layers, func(l *layer) bool { return l.short[strings.TrimSpace(text)] })
	hasContents := slices.ContainsFunc(s.layers, func(l *layer) bool { return len(l.contents) > 0 })
	return isShort || s.matcher.isIn(text) || (hasContents && s.hideIn(text) != text)
}

// paths returns the paths of all values in the bodies. The fields that identify an
// object stay visible.
func (s *Secrets) paths(bodies ...map[string]any) []object.Path {
	if s.isEmpty() {
		return nil
	}
	var all []object.Path
	for _, body := range bodies {
		for _, key := range sortedKeys(body) {
			switch key {
			case "apiVersion", "kind":
			case "metadata":
				metadata, _ := body[key].(map[string]any)
				for _, inner := range []string{"annotations", "labels", "finalizers"} {
					all = findScalars(metadata[inner], object.Path{key, inner}, all, s.In)
				}
			default:
				found := findScalars(body[key], object.Path{key}, nil, s.In)
				all = append(all, slices.DeleteFunc(found, func(at object.Path) bool {
					return isImageOrContainerName(at) && !s.withoutGuesses().In(at.In(body))
				})...)
			}
		}
	}
	return all
}

func findScalars(value any, at object.Path, all []object.Path, matches func(any) bool) []object.Path {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range sortedKeys(v) {
			all = findScalars(v[key], extend(at, key), all, matches)
		}
	case []any:
		for i, item := range v {
			all = findScalars(item, extend(at, strconv.Itoa(i)), all, matches)
		}
	default:
		if matches(value) {
			all = append(all, at)
		}
	}
	return all
}
