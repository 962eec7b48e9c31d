package rules

import (
	_ "embed"
	"sync"
)

// defaultsName is the file name in the Place of built-in rules.
const defaultsName = "built-in rules"

//go:embed defaults.yaml
var defaultsText string

// Defaults returns the built-in rules. They are a document like that of a user. An error is a bug
// that the tests of this package would find. All callers share the lists of rules, and must not change them.
func Defaults() (Config, error) { return parseDefaults() }

var parseDefaults = sync.OnceValues(func() (Config, error) { return Parse([]byte(defaultsText), defaultsName) })

// DefaultsText returns the document with the built-in rules and its comments.
func DefaultsText() string { return defaultsText }
