package mask

import (
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// maxEarlierBytes limits the secrets that a Tracker keeps after they have left the values.
	maxEarlierBytes = 32 << 10
	// maxPortDigits is the length up to which a number isn't searched in other texts.
	maxPortDigits = 5
)

// Tracker finds the secrets of one application that no schema marks: the values with secret names, the values of
// hooks that reach a Secret, and the values that templates read from Secrets. It remembers them after they have
// changed. It is safe for concurrent use, and a nil *Tracker finds nothing.
type Tracker struct {
	mu sync.Mutex
	// ownNames and renderedNames are printed anyway, so their parts aren't secrets.
	ownNames, renderedNames []string
	// paths has the places of the values that have reached a Secret. A later value there is secret at once.
	paths sets.Set[string]
	// texts are the secrets, the most recently seen first.
	texts []string
	// lookups are the secrets that templates have read, in the same order.
	lookups []string
	// compile returns the matcher for texts and lookups.
	compile func() *Secrets
}

// NewTracker returns a Tracker that never hides a part of the public names.
func NewTracker(publicNames ...string) *Tracker {
	t := &Tracker{ownNames: publicNames, paths: sets.New[string]()}
	t.resetMatcher()
	return t
}

// AddTo returns a masker that also hides the secrets that are known by now.
func (t *Tracker) AddTo(m Masker) Masker {
	if t == nil {
		return m
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	m.secrets = m.secrets.With(t.compile())
	return m
}

// NoteValues finds the secrets among settings and values, by their names and by the places that have reached a Secret.
func (t *Tracker) NoteValues(all ...map[string]any) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	var found []string
	for _, values := range all {
		rewriteTexts(values, func(keys []string, text string) string {
			found = append(found, findURLPasswords(text)...)
			if t.paths.Has(pathKey(keys)) || isNamedSecret(keys, text) {
				found = append(found, text)
			}
			return text
		})
	}
	t.remember(&t.texts, sortedSet(found))
}

// NoteLookups adds the secrets that one rendering has read, see [FindInLookups].
func (t *Tracker) NoteLookups(values []string) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.remember(&t.lookups, slices.Clone(values))
}

// remember moves the current secrets to the start of a list, and drops its oldest ones if it grows too large.
func (t *Tracker) remember(known *[]string, current []string) {
	hasNew := !sets.New(*known...).HasAll(current...)
	earlier := slice.Reject(*known, sets.New(current...).Has)
	*known = current
	size := 0
	for _, text := range earlier {
		if !hasNew || size+len(text) <= maxEarlierBytes {
			size += len(text)
			*known = append(*known, text)
		}
	}
	if hasNew {
		t.resetMatcher()
	}
}

// NoteNames replaces the objects whose names and images stay visible.
func (t *Tracker) NoteNames(rendered []map[string]any) {
	if t == nil {
		return
	}
	var names []string
	for _, body := range rendered {
		names = append(names, listPublicNames(body)...)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.renderedNames = sortedSet(names)
	t.resetMatcher()
}

// NoteSecrets finds the values that the Secrets among bodies contain, in any encoding. It only searches for the values
// that isCandidate selects.
func (t *Tracker) NoteSecrets(bodies []map[string]any, values map[string]any, isCandidate func(keys []string, text string) bool) {
	bodies = slice.Filter(bodies, Masker{}.HasRuleFor)
	if t == nil || len(bodies) == 0 {
		return
	}
	t.addPaths(bodies, values, isCandidate)
	t.NoteValues(values)
}

func (t *Tracker) addPaths(bodies []map[string]any, values map[string]any, isCandidate func([]string, string) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	places := map[string][]string{}
	rewriteTexts(values, func(keys []string, text string) string {
		if !t.paths.Has(pathKey(keys)) && isCandidate(keys, text) && !t.isPublic(text) {
			places[text] = append(places[text], pathKey(keys))
		}
		return text
	})
	if len(places) == 0 {
		return
	}
	var contents []string
	for _, value := range (Masker{}).secretValues(bodies) {
		contents = append(contents, string(value))
	}
	for _, text := range findPresent(slices.Collect(maps.Keys(places)), contents, t.compileWithPieces) {
		t.paths.Insert(places[text]...)
	}
}

func (t *Tracker) resetMatcher() {
	t.compile = sync.OnceValue(func() *Secrets {
		return t.compileWithPieces(t.texts).With(FindContents(AsSecret(t.lookups)))
	})
}

// compileWithPieces also finds the lines of a text, which a template may indent.
func (t *Tracker) compileWithPieces(texts []string) *Secrets {
	all := slices.Clone(texts)
	for _, text := range texts {
		all = append(all, splitIntoPieces(text)...)
		if decoded, ok := object.DecodeBase64(text); ok && len(decoded) >= minPieceBytes && isReadable(decoded) {
			all = append(all, string(decoded))
		}
	}
	return asGuesses(slice.Reject(all, t.isPublic))
}

// isPublic reports whether hiding a text everywhere would damage names, images or ordinary values.
func (t *Tracker) isPublic(text string) bool {
	isPort := len(text) <= maxPortDigits && isInteger(text)
	return isPort || IsMark(text) || isOrdinary(text, t.ownNames) || isOrdinary(text, t.renderedNames)
}
