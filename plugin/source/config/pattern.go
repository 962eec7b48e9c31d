package config

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// previewName limits the names that a pattern accepts. They often come from a branch, and templates paste them.
var previewName = regexp.MustCompile(`^\w[\w.-]*$`)

// IsPattern reports whether the name has a *. The environments that it matches are previews.
func (e Environment) IsPattern() bool { return strings.Contains(e.Name, "*") }

func (e Environment) matches(name string) bool {
	matches, _ := path.Match(e.Name, name) // a malformed pattern matches nothing
	return e.IsPattern() && matches && previewName.MatchString(name)
}

// FindEnvironment returns the environment of that name, or else the first pattern that matches it.
func FindEnvironment(all []Environment, name string) (Environment, bool) {
	i := slices.Index(Names(all), name)
	if i < 0 {
		i = slices.IndexFunc(all, func(e Environment) bool { return e.matches(name) })
	}
	if i < 0 || name == "" {
		return Environment{}, false
	}
	e := all[i]
	e.Name = name
	return e, true
}

// IsPreview reports whether only a pattern declares an environment.
func (f *File) IsPreview(name string) bool {
	return slices.ContainsFunc(f.Declared, func(e Environment) bool { return e.matches(name) }) &&
		!slices.Contains(Names(f.Declared), name)
}

// ExampleName returns a value of -e for the name of an environment or a pattern.
func ExampleName(name string) string { return strings.ReplaceAll(name, "*", "0") }
