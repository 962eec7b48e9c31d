package config

import (
	"fmt"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// MaxNameLength is the maximum length of a manifest's name in bytes. Together with the
// prefix "tazuna-state-", the name must be a valid name of an object.
const MaxNameLength = validation.DNS1123SubdomainMaxLength - len("tazuna-state-")

// reservedName is a data key that the record needs for its own data.
const reservedName = "_metadata"

// nameLetters are the allowed characters of a name.
const nameLetters = "abcdefghijklmnopqrstuvwxyz0123456789-"

// CheckName validates the name of a manifest.
func CheckName(name string) error {
	switch {
	case name == "":
		return fmt.Errorf("the name is empty")
	case name == reservedName:
		return fmt.Errorf("the name %s is reserved for the record", reservedName)
	case len(name) > MaxNameLength:
		return fmt.Errorf("the name has %d characters, at most %d are allowed", len(name), MaxNameLength)
	case !wellFormed(name):
		return fmt.Errorf("the name %q must consist of a-z, 0-9 and '-', starting and ending with a letter or digit%s",
			name, suggestName(name))
	}
	return nil
}

// wellFormed checks the characters of a name, which must not be empty.
func wellFormed(name string) bool {
	return strings.Trim(name, nameLetters) == "" && name[0] != '-' && name[len(name)-1] != '-'
}

// suggestName suggests a similar valid name. The original tazuna once allowed capitals
// and underscores, so existing files may contain them.
func suggestName(name string) string {
	near := CorrectName(name)
	if near == "" || !wellFormed(near) {
		return ""
	}
	return fmt.Sprintf("; try %q", near)
}

// CorrectName replaces the characters that names often have, but that of a manifest can't.
func CorrectName(name string) string {
	return strings.Trim(strings.NewReplacer("_", "-", ".", "-", " ", "-").Replace(strings.ToLower(name)), "-")
}

func (r Reader) namespace(n *yamlio.Node, at string) string {
	name := r.Text(n, at)
	problems := validation.IsDNS1123Label(name)
	if name != "" && len(problems) > 0 {
		r.Found(n, at, "%q isn't a valid namespace name: %s", name, strings.Join(problems, "; "))
	}
	return name
}

// names checks that every manifest has a unique name, because each manifest has its own
// record. In lenient mode, a missing name is derived in the same way as by check --fix.
func (l *loader) names() {
	first := map[string]*entry{}
	for _, m := range l.manifests {
		if m.Name == "" {
			continue
		}
		if before, twice := first[m.Name]; twice {
			place := fmt.Sprintf("on line %d", before.Line)
			if before.File != m.File {
				place = fmt.Sprintf("in %s, line %d", before.File, before.Line)
			}
			l.findings = append(l.findings, yamlio.Finding{
				File: m.File,
				Line: m.Line,
				Key:  yamlio.Join(m.at, "name"),
				Text: fmt.Sprintf("manifest %q is defined twice, first %s", m.Name, place),
			})
			continue
		}
		first[m.Name] = m
	}
	for _, m := range l.manifests {
		if m.Name == "" && !m.faulty {
			l.nameless(m, first)
		}
	}
}

func (l *loader) nameless(m *entry, taken map[string]*entry) {
	f := yamlio.Finding{File: m.File, Line: m.Line, Key: yamlio.Join(m.at, "name"), Text: "missing"}
	if !l.options.Lenient {
		f.Lenient = true
		l.findings = append(l.findings, f)
		return
	}
	if m.Type == "" {
		return
	}
	m.nameless = true
	m.Name = deriveName(m.Type, m.Path, func(name string) bool { return taken[name] != nil })
	taken[m.Name] = m
	f.Text = fmt.Sprintf("missing, so %s is used: run check --fix to add it", m.Name)
	l.warnings = append(l.warnings, f)
}

// deriveName creates a name from the type and the last part of the path. It converts
// the path to lower case and replaces other characters with '-'. If the name is taken,
// it appends a number.
func deriveName(kind, path string, taken func(name string) bool) string {
	last := strings.Map(func(r rune) rune {
		if strings.ContainsRune(nameLetters, r) {
			return r
		}
		return '-'
	}, strings.ToLower(filepath.Base(path)))
	base := kind
	last = strings.Trim(last, "-")
	if last != "" {
		base += "-" + last
	}
	maxLength := MaxNameLength - len("-9999")
	if len(base) > maxLength {
		base = strings.TrimRight(base[:maxLength], "-")
	}
	name := base
	for i := 2; taken(name); i++ {
		name = fmt.Sprintf("%s-%d", base, i)
	}
	return name
}
