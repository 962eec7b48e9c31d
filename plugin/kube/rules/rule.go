package rules

import (
	"fmt"
)

// Place is the position of a rule in its source.
type Place struct {
	// File is the path of the file, or a description of another source. Line starts at 1; 0 means
	// that it is unknown.
	File string
	Line int
	// Rule is the path in the document, such as "rebaseRules[3]".
	Rule string
}

// String returns a text such as "rules.yaml:12: rebaseRules[3]".
func (p Place) String() string {
	switch {
	case p.File == "":
		return p.Rule
	case p.Line == 0:
		return p.File + ": " + p.Rule
	}
	return fmt.Sprintf("%s:%d: %s", p.File, p.Line, p.Rule)
}

// Default reports whether this is a built-in rule, see Defaults.
func (p Place) Default() bool { return p.File == defaultsName }

// Rule has the fields that all rules share.
type Rule struct {
	// At is the position of the rule.
	At Place
	// Matchers select the objects. One match is enough.
	Matchers []ResourceMatcher
}
