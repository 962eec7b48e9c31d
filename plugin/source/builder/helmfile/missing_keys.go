package helmfile

import (
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// maxMissingKeys limits the warnings about missing keys in one file.
const maxMissingKeys = 20

var missingKey = regexp.MustCompile(`^template: file:(\d+):\d+: executing ".*?" at <(.*?)>: map has no entry for key "(.*)"$`)

// findMissingKeys returns a mistake for each key that the template reads without a default, and that the
// variables lack. A template stops at the first one, so it runs again with that key added.
func findMissingKeys(text []byte, path string, variables map[string]any) (warnings []yamlio.Finding) {
	strict, err := newTemplate().New("file").Option("missingkey=error").Parse(string(text))
	if err != nil {
		return nil // Parse reports the error
	}
	config.AllowMissingKeys(strict)
	variables = object.Copy(variables)
	for len(warnings) < maxMissingKeys {
		err := strict.Execute(io.Discard, object.Copy(variables))
		if err == nil {
			break
		}
		found := missingKey.FindStringSubmatch(err.Error())
		if found == nil {
			break
		}
		line, _ := strconv.Atoi(found[1]) // it consists of digits
		warnings = append(warnings, yamlio.Finding{
			File:      path,
			Line:      line,
			Text:      found[2] + ": the key " + strconv.Quote(found[3]) + " is missing: correct it, set it in helmfile.vars, or use default",
			IsMistake: true,
		})
		if !addKey(variables, strings.Split(found[2], ".")[1:], found[3]) {
			break
		}
	}
	return warnings
}

// addKey adds the first key that is missing on a path, if that is the given key.
func addKey(variables map[string]any, path []string, key string) bool {
	for _, step := range path {
		value, exists := variables[step]
		if !exists && step == key && variables != nil {
			variables[key] = nil
			return true
		}
		variables, _ = value.(map[string]any)
	}
	return false
}
