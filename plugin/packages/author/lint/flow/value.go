package flow

import (
	"maps"
	"slices"
	"strings"
)

// value is the origin of the content of an expression. The zero value is harmless.
type value struct {
	// place is a path below the root object. For example, .Values.a is [Values a], and the root
	// object is []. It is nil for everything else.
	place []string
	// fields has the known keys of a dict. For a subchart, it has the fields that replace those
	// of the root object.
	fields map[string]value
	// text is the text of a constant.
	text string
	// setting is the name of a setting in a combined value. secret means that the value
	// contains the credentials of the registry.
	setting string
	secret  bool
	// height is the nesting depth of fields.
	height int
}

// highest limits the nesting of dicts with known keys. Templates that call each other could
// otherwise create larger and larger dicts.
const highest = 4

// anything stands for any element of a list or mapping.
const anything = "*"

// credentials returns the path of the registry's credentials for templates.
func credentials() []string { return []string{"Application", "Package", "Registry"} }

// field returns the value of a field.
func (v value) field(name string) value {
	if found, ok := v.fields[name]; ok {
		return found
	}
	if v.place != nil {
		return value{place: append(slices.Clone(v.place), name)}
	}
	return value{setting: v.setting, secret: v.secret}
}

func (v value) at(names []string) value {
	for _, name := range names {
		v = v.field(name)
	}
	return v
}

// key returns a text that identifies a value.
func (v value) key() string {
	var b strings.Builder
	if v.place != nil {
		b.WriteString("/" + strings.Join(v.place, "/"))
	}
	b.WriteString("|" + v.text + "|" + v.setting)
	if v.secret {
		b.WriteString("!")
	}
	for _, name := range slices.Sorted(maps.Keys(v.fields)) {
		b.WriteString("{" + name + ":" + v.fields[name].key() + "}")
	}
	return b.String()
}

// settings lists the properties at the top of the settings schema.
type settings []string

// findIn returns a setting that a value contains, or "".
func (s settings) findIn(v value) string {
	if v.setting != "" || len(s) == 0 {
		return v.setting
	}
	if v.place != nil {
		return s.at(v.place)
	}
	for _, name := range slices.Sorted(maps.Keys(v.fields)) {
		found := s.findIn(v.fields[name])
		if found != "" {
			return found
		}
	}
	return ""
}

func (s settings) at(place []string) string {
	called := "." + strings.Join(place, ".")
	called = strings.TrimSuffix(strings.ReplaceAll(called, "."+anything, "[]"), ".")
	switch {
	case len(place) == 0:
		return ".Values"
	case place[0] == "Values" && (len(place) == 1 || place[1] == anything || slices.Contains(s, place[1])):
		return called
	case place[0] == "Application" && (len(place) == 1 || place[1] == "Settings"):
		return called
	}
	return ""
}

// holdsCredentials reports whether a value gives access to the registry's credentials.
func holdsCredentials(v value) bool {
	if v.secret {
		return true
	}
	if v.place != nil {
		common := min(len(v.place), len(credentials()))
		return slices.Equal(v.place[:common], credentials()[:common])
	}
	for _, field := range v.fields {
		if holdsCredentials(field) {
			return true
		}
	}
	return false
}

// combine returns a value that combines others.
func (s settings) combine(of ...value) value {
	var v value
	for _, part := range of {
		if v.setting == "" {
			v.setting = s.findIn(part)
		}
		v.secret = v.secret || holdsCredentials(part)
	}
	return v
}
