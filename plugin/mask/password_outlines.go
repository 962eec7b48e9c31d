package mask

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Outline describes a field that a record only hashes because of the password rule. With it, a rollback can restore
// the host of a URL or the rest of a file, and take the password from the cluster.
type Outline struct {
	Path object.Path `json:"path"`
	// Text is the value with [Hidden] in place of each password.
	Text string `json:"text"`
	// Hashes has the digits of a keyed hash for each password, which equal those of a Secret's value. It is optional in
	// format 5, and empty if the password is the whole value.
	Hashes []string `json:"hashes,omitempty"`
	// NeedsMask is set if the name and the form of the value don't show that it is secret. A document is never masked whole.
	NeedsMask bool `json:"needsMask,omitempty"`
}

// Outlines are those of one object.
type Outlines []Outline

// ShowText reports whether a text stands beside a password.
func (all Outlines) ShowText(text string) bool {
	isShown := func(part string) bool { return strings.Contains(part, text) }
	return text != "" && slices.ContainsFunc(all, func(o Outline) bool { return slices.ContainsFunc(strings.Split(o.Text, Hidden), isShown) })
}

// Exclude returns the paths that have no outline.
func (all Outlines) Exclude(paths []object.Path) []object.Path {
	if len(all) == 0 {
		return paths
	}
	known := sets.New[string]()
	for _, o := range all {
		known.Insert(pathKey(o.Path))
	}
	return slice.Reject(paths, func(p object.Path) bool { return known.Has(pathKey(p)) })
}

// Evident returns the outlines of the fields that any Masker hides without a rule.
func (all Outlines) Evident() Outlines {
	return slice.Reject(all, func(o Outline) bool { return o.NeedsMask })
}

// Paths returns the path of each outline.
func (all Outlines) Paths() (paths []object.Path) {
	for _, o := range all {
		paths = append(paths, o.Path)
	}
	return paths
}

// Unselected returns the outlines whose fields the rules don't select. The text of any other outline may be secret.
func (all Outlines) Unselected(body map[string]any, rules []Rule) Outlines {
	if len(all) == 0 || len(rules) == 0 {
		return all
	}
	masked := object.Copy(body)
	w := walk{rules: rules, seen: map[string]bool{}, replace: func(maskedValue) any { return nil }}
	w.applyKindRules(masked, kindOr(masked, kindName{}), nil)
	return slice.Filter(all, func(o Outline) bool { return o.Path.In(masked) != nil })
}

// WithoutPasswords returns a Hasher without the password rule and its Suspects. Records without outlines have such
// hashes, and their revisions stay as they are.
func (h Hasher) WithoutPasswords() Hasher {
	h.skipsPasswords = true
	return h
}

// Outlines returns those of [Hasher.Hidden] that only the password rule and Suspects hide. If any other rule masks a field,
// the text around its password may be secret too.
func (h Hasher) Outlines(body map[string]any) Outlines {
	all := h.outlinePasswords(body)
	if len(all) == 0 {
		return nil
	}
	h.skipsPasswords = true
	masked := HideDeclared(body, h.listHidingRules(body))
	return slice.Filter(all, func(o Outline) bool { return object.Equal(o.Path.In(masked), o.Path.In(body)) })
}

// ListUnevident returns those of [Hasher.Hidden] that a Masker only finds with a rule.
func (h Hasher) ListUnevident(body map[string]any) []object.Path {
	return h.Outlines(body).Evident().Exclude(h.Hidden(body))
}

func (h Hasher) outlinePasswords(body map[string]any) (all Outlines) {
	if h.skipsPasswords || h.onlyRules {
		return nil
	}
	for _, p := range findPasswords(body, h.Secrets) {
		if !IsKeyed(p.text) {
			all = append(all, h.outline(p))
		}
	}
	if h.Suspects == nil {
		return all
	}
	for _, path := range all.Exclude(h.Suspects(body)) {
		all = append(all, Outline{Path: path, Text: Hidden, NeedsMask: true})
	}
	return all
}

func (h Hasher) outline(p password) Outline {
	o := Outline{Path: p.path, Text: hideSpans(p.text, p.spans), NeedsMask: p.hasCopy() && !p.isDocument}
	if strings.Count(o.Text, Hidden) != len(p.spans) { // the text itself has the placeholder
		o.Text = Hidden
	}
	if o.Text == Hidden {
		return o
	}
	for _, value := range p.listValues() {
		o.Hashes = append(o.Hashes, h.hashDigits([]byte(value)))
	}
	return o
}

// IsDocument reports whether the outline has several lines.
func (o Outline) IsDocument() bool { return strings.Contains(strings.TrimSpace(o.Text), "\n") }

// ListHashes returns the digits of the hashes whose values a recorded body needs. Of a text with an outline, these are
// only its passwords.
func (all Outlines) ListHashes(recorded map[string]any) []string {
	var ofPasswords []string
	ofFields := sets.New[string]()
	for _, o := range all {
		digits, isHash := cutDigits(o.Path.In(recorded))
		if isHash && len(o.Hashes) > 0 {
			ofFields.Insert(digits)
			ofPasswords = append(ofPasswords, o.Hashes...)
		}
	}
	return append(slice.Reject(listHashes(recorded), ofFields.Has), ofPasswords...)
}

// HidePlain does to a stored body what Keyed does to a desired one. Format 5 allows plain passwords, for example in files.
// It returns the body with new hashes, their outlines and their values. It returns no outline if nothing is to hide.
func (h Hasher) HidePlain(stored map[string]any) (keyed map[string]any, added Outlines, values Originals) {
	added = h.outlinePasswords(stored)
	if len(added) == 0 {
		return stored, nil, nil
	}
	keyed = object.Copy(stored)
	for _, o := range added {
		setAt(keyed, o.Path, h.hashJSON(o.Path.In(stored)))
	}
	return keyed, added, h.FindOriginals(stored, HidePaths(object.RefOf(stored), added.Paths()), added)
}
