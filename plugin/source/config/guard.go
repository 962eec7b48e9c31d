package config

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// guard is one context_matches with its patterns.
type guard struct {
	// File and Line are the position of context_matches.
	File string
	Line int
	// Environment is the entry of environments that contains the patterns. It may be
	// empty.
	Environment string
	Patterns    []string
	Mode        MatchMode
}

// ContextError reports that the file doesn't allow the selected context.
type ContextError struct {
	// File and Line are the position of context_matches.
	File string
	Line int
	// Environment is the entry of environments that contains context_matches. It may be
	// empty.
	Environment string
	// Selected is the name of the refused context.
	Selected string
	// Patterns and Mode are the condition in the file.
	Patterns []string
	Mode     MatchMode
}

// Error names the context, the patterns and the flag that selects another context.
func (e *ContextError) Error() string {
	quantifier := "one of"
	if e.Mode == MatchAnd {
		quantifier = "all of"
	}
	what := fmt.Sprintf("context %q is refused", e.Selected)
	if e.Selected == "" {
		what = "a run without a context is refused"
	}
	of := ""
	if e.Environment != "" {
		of = " of environment " + e.Environment
	}
	return fmt.Sprintf("%s:%d: %s: context_matches%s requires %s: %s; select another with --context",
		e.File, e.Line, what, of, quantifier, strings.Join(e.Patterns, ", "))
}

// CheckContext protects against changes in the wrong cluster. selected is the name of the context
// that the run uses, or "" if no context is selected. The error is a *ContextError. A file without
// context_matches allows every context. The context_matches of included files apply too.
func (f *File) CheckContext(selected string) error {
	for _, g := range f.guards {
		if err := g.check(selected); err != nil {
			return err
		}
	}
	return nil
}

// HasContextGuard reports whether any context_matches applies to the run.
func (f *File) HasContextGuard() bool { return len(f.guards) > 0 }

func (g guard) check(selected string) error {
	matches := 0
	for _, p := range g.Patterns {
		pattern, err := regexp.Compile(p)
		if err != nil {
			return fmt.Errorf("%s:%d: context_matches: %w", g.File, g.Line, err)
		}
		if pattern.MatchString(selected) {
			matches++
		}
	}
	if matches == len(g.Patterns) || (g.Mode != MatchAnd && matches > 0) {
		return nil
	}
	return &ContextError{
		File:        g.File,
		Line:        g.Line,
		Environment: g.Environment,
		Selected:    selected,
		Patterns:    g.Patterns,
		Mode:        g.Mode,
	}
}

// Unanchored lists the patterns in context_matches that match any part of a name. For
// example, prod also matches nonprod.
func (f *File) Unanchored() []yamlio.Finding {
	var all []yamlio.Finding
	for _, g := range f.guards {
		for _, p := range g.Patterns {
			if !strings.ContainsAny(p, "^$") && !strings.Contains(p, `\b`) && !strings.Contains(p, `\A`) {
				all = append(all, yamlio.Finding{
					File: g.File,
					Line: g.Line,
					Key:  "context_matches",
					Text: fmt.Sprintf("the pattern %s matches any part of a name, as in %q: add ^ and $ to match the whole name",
						p, "non"+p),
				})
			}
		}
	}
	return all
}

// patterns reads a list of regular expressions.
func (r Reader) patterns(n *yamlio.Node, at string) []string {
	var all []string
	r.List(n, at, func(v *yamlio.Node, at string) {
		pattern := r.Text(v, at)
		if _, err := regexp.Compile(pattern); err != nil {
			r.Found(v, at, "%v", err)
		}
		all = append(all, pattern)
	})
	return all
}

func (r Reader) matchMode(n *yamlio.Node, at string) MatchMode {
	mode := MatchMode(r.Text(n, at))
	switch mode {
	case "":
		return MatchOr
	case MatchOr, MatchAnd:
	default:
		r.Found(n, at, "wanted or, and; found %s", strconv.Quote(string(mode)))
	}
	return mode
}
