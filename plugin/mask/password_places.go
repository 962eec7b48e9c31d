package mask

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// password is a field in which the password rule has found secrets.
type password struct {
	path object.Path
	// text is the value of the field. A number is given as text.
	text  string
	spans []span
	// isDocument is set for a text of several lines whose other lines stay readable.
	isDocument bool
}

func (p password) isWhole() bool {
	return len(p.spans) == 1 && p.spans[0].from == 0 && p.spans[0].to >= len(strings.TrimRight(p.text, "\r\n"))
}

func (p password) hasCopy() bool {
	return slices.ContainsFunc(p.spans, func(s span) bool { return s.isCopy })
}

func (p password) listValues() (values []string) {
	for _, s := range p.spans {
		values = append(values, p.text[s.from:s.to])
	}
	return values
}

// place says what the fields below a value are.
type place int

const (
	anyField place = iota
	// variables are a list of names and values, or a mapping.
	variables
	arguments
	configData
	// annotations may have a document on one line.
	annotations
	settings
	// customFields are those of a custom resource. Like settings, they are named by all their keys.
	customFields
)

// passwordSearch visits every value of an object, so it allocates nothing until it finds a password.
type passwordSearch struct {
	manifest *Secrets
	steps    []step
	found    []password
}

// step is a key, or the position of an item if the key is empty.
type step struct {
	key   string
	index int
}

// findPasswords returns the fields with passwords, sorted by their paths. manifest may be nil.
func findPasswords(body map[string]any, manifest *Secrets) []password {
	return (&passwordSearch{manifest: manifest}).run(body)
}

func (s *passwordSearch) run(body map[string]any) []password {
	s.steps = make([]step, 0, 16)
	s.visitObject(body)
	slices.SortFunc(s.found, func(a, b password) int { return slices.Compare(a.path, b.path) })
	return s.found
}

// visitObject skips the values of a Secret, which are hidden anyway, and the large schemas of definitions.
func (s *passwordSearch) visitObject(body map[string]any) {
	kind, _ := body["kind"].(string)
	group := object.GVKOf(body).Group
	for key, value := range body {
		isData := key == "data" || key == "stringData"
		switch {
		case key == "metadata":
			s.steps = append(s.steps, step{key: key})
			s.visitChild(step{key: "annotations"}, object.Field(value, "annotations"), annotations, nil)
			s.visitChild(step{key: "labels"}, object.Field(value, "labels"), anyField, nil)
			s.steps = s.steps[:len(s.steps)-1]
		case key == "apiVersion", key == "kind", kind == "CustomResourceDefinition", isData && kind == "Secret":
		case isData && kind == "ConfigMap":
			s.visitChild(step{key: key}, value, configData, nil)
		case kinds.IsBuiltIn(group):
			s.visitChild(step{key: key}, value, anyField, nil)
		default:
			s.visitChild(step{key: key}, value, customFields, []string{key})
		}
	}
	if kind == kinds.Application.Kind && group == kinds.Application.Group {
		s.visitSettings(body)
	}
}

// visitSettings replaces the results for the settings of an Application.
func (s *passwordSearch) visitSettings(body map[string]any) {
	for _, field := range SettingsFields() {
		s.found = slices.DeleteFunc(s.found, func(p password) bool { return len(p.path) > 1 && slices.Equal(p.path[:2], field) })
		s.steps = append(s.steps[:0], step{key: field[0]})
		s.visitChild(step{key: field[1]}, field.In(body), settings, nil)
	}
}

// SettingsFields returns the fields of an Application that hold its settings.
func SettingsFields() []object.Path {
	return []object.Path{{"spec", "settings"}, {"status", "lastAppliedConfiguration"}}
}

// visitChild visits a value. names are those that may say that it is secret.
func (s *passwordSearch) visitChild(at step, value any, in place, names []string) {
	s.steps = append(s.steps, at)
	switch v := value.(type) {
	case map[string]any:
		s.visitMapping(v, in, names)
	case []any:
		s.visitList(v, in, names)
	case string:
		s.visitText(v, in, names)
	default:
		s.visitNumber(v, in, names)
	}
	s.steps = s.steps[:len(s.steps)-1]
}

func (s *passwordSearch) visitMapping(mapping map[string]any, in place, names []string) {
	item, isItem := mapping["name"].(string)
	var reference []string
	if in == customFields {
		reference = listReferenceFields(names[len(names)-1], mapping)
	}
	for key, value := range mapping {
		name := key
		if key == "value" && isItem {
			name = item
		}
		switch {
		case slices.Contains(reference, key):
			s.visitChild(step{key: key}, value, anyField, nil)
		case in == settings, in == customFields && findPlace(key) == anyField && !referenceKey.MatchString(key):
			s.visitChild(step{key: key}, value, in, extend(names, name))
		case in == configData, in == variables && (key == "value" || !isItem):
			s.visitChild(step{key: key}, value, in, []string{name})
		case in == annotations:
			s.visitChild(step{key: key}, value, in, nil)
		default:
			s.visitChild(step{key: key}, value, findPlace(key), nil)
		}
	}
}

// findPlace also knows the usual spellings of custom resources, such as extraEnv.
func findPlace(key string) place {
	switch {
	case key == "env", key == "httpHeaders", strings.HasSuffix(key, "Env"), strings.HasSuffix(key, "nvVars"):
		return variables
	case key == "args", key == "command", strings.HasSuffix(key, "Args"):
		return arguments
	case key == "annotations":
		return annotations
	}
	return anyField
}

func (s *passwordSearch) visitList(list []any, in place, names []string) {
	flag := ""
	for i, item := range list {
		text, _ := item.(string)
		if spans := s.findAfterFlag(flag, text, list); len(spans) > 0 {
			s.steps = append(s.steps, step{index: i})
			s.add(text, spans, false)
			s.steps = s.steps[:len(s.steps)-1]
		} else {
			s.visitChild(step{index: i}, item, in, names)
		}
		flag = ""
		if in == arguments && strings.HasPrefix(text, "-") && !strings.ContainsAny(text, "= \n") {
			flag = text
		}
	}
}

// findAfterFlag returns the password in one of the arguments. flag is the one before it, or "".
func (s *passwordSearch) findAfterFlag(flag, text string, all []any) []span {
	switch {
	case flag == "":
		return nil
	case isLoginFlag(flag):
		return findInCurlLogin(text, 0, slices.Contains(all, "curl"))
	case isFlagValue(flag, text, s.manifest):
		return []span{{to: len(text), name: flag}}
	}
	return nil
}

func (s *passwordSearch) isSecret(value string, in place, names []string) bool {
	return len(names) > 0 && isPassword(names, value, s.manifest) && (in != customFields || !mayNameSecret(names, value))
}

func (s *passwordSearch) visitNumber(value any, in place, names []string) {
	if len(names) == 0 {
		return
	}
	text, isNumber := object.NumberText(value)
	if isNumber && s.isSecret(text, in, names) {
		s.add(text, []span{{to: len(text)}}, false)
	}
}

func (s *passwordSearch) visitText(text string, in place, names []string) {
	value := strings.TrimSpace(text)
	isDocument := strings.Contains(value, "\n")
	isFile := isDocument && in == configData // its key is the name of the file
	if IsKeyed(text) || (!isFile && s.isSecret(value, in, names)) {
		s.add(text, []span{{to: len(text)}}, false)
		return
	}
	spans := findInAnyText(text)
	if in == arguments && !isDocument {
		spans = append(spans, findInFlag(text, s.manifest)...)
	}
	if isDocument || in != anyField {
		spans = append(spans, findAssignments(text, s.manifest)...)
	}
	spans = append(spans, s.manifest.findCopies(text)...)
	spans = append(spans, findStandIns(text)...)
	if len(spans) > 0 {
		s.add(text, mergeSpans(spans), isDocument)
	}
}

// findInFlag returns the value of --name=value, which may contain any character.
func findInFlag(argument string, manifest *Secrets) []span {
	flag, value, _ := strings.Cut(argument, "=")
	isFlag := strings.HasPrefix(flag, "-") && !strings.Contains(flag, " ")
	if !isFlag || !isPassword([]string{strings.TrimLeft(flag, "-")}, strings.Trim(value, `"'`), manifest) {
		return nil
	}
	return []span{{from: len(flag) + 1, to: len(argument), name: flag}}
}

func (s *passwordSearch) add(text string, spans []span, isDocument bool) {
	path := make(object.Path, len(s.steps))
	for i, step := range s.steps {
		path[i] = step.key
		if step.key == "" {
			path[i] = strconv.Itoa(step.index)
		}
	}
	s.found = append(s.found, password{path: path, text: text, spans: spans, isDocument: isDocument})
}
