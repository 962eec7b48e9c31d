package config

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// guard has the fields of spec, or of one environment, that limit a file to some clusters.
type guard struct {
	// File and Line are the position of the patterns for contexts.
	File string
	Line int
	// Environment is the entry of environments that contains the patterns. It may be
	// empty.
	Environment string
	// Patterns are for the name of the context. They must match all of it if Key is wholeContextKey.
	Key      string
	Patterns []string
	Mode     MatchMode
	// Servers are patterns for the whole address of the API server. ClusterUID is the UID of the namespace kube-system.
	Servers    []string
	ClusterUID string
	// isSet is true if any of them is given, even as an empty list.
	isSet bool
}

const wholeContextKey = "contextMatches"

// guardKey matches the unknown fields that may have been meant as a guard.
var guardKey = regexp.MustCompile(`(?i)context|server|cluster`)

// guardedMapping reads a mapping with the fields of a guard, and further ones. Even a lenient reader drops no guard.
func (d *document) guardedMapping(n *yamlio.Node, at string, g *guard, others []yamlio.Field) {
	contexts := func(key string) yamlio.Field {
		return yamlio.Field{Key: key, Read: func(v *yamlio.Node, at string) {
			if g.Key != "" {
				d.Found(v, at, "can't be used together with %s: keep one of them", g.Key)
			}
			g.Key = key
			g.Line = d.Line(v)
			g.Patterns = d.patterns(v, at)
		}}
	}
	readMode := func(v *yamlio.Node, at string) { g.Mode = d.matchMode(v, at) }
	hasServers := false
	fields := slices.Concat(others, []yamlio.Field{
		contexts("context_matches"),
		{Key: "context_match_mode", Read: readMode},
		contexts(wholeContextKey),
		{Key: "contextMatchMode", Read: readMode},
		{Key: "serverMatches", Read: func(v *yamlio.Node, at string) {
			hasServers = true
			g.Servers = d.patterns(v, at)
		}},
		{Key: "clusterUID", Read: func(v *yamlio.Node, at string) { g.ClusterUID = d.Filled(v, at) }},
	})
	if !d.Mapping(n, at, fields...) {
		return
	}
	g.isSet = g.Key != "" || hasServers || g.ClusterUID != ""
	for pair := range slices.Chunk(n.Content, 2) {
		key := pair[0]
		if d.Lenient && guardKey.MatchString(key.Value) && !slices.Contains(yamlio.Keys(fields), key.Value) {
			d.Found(key, at, "%q may be meant as a guard, so --lenient can't ignore it%s", key.Value, wording.DidYouMean(key.Value, yamlio.Keys(fields)))
		}
	}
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
	// Key, Patterns and Mode are the condition in the file.
	Key      string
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
	return fmt.Sprintf("%s:%d: %s: %s%s requires %s: %s; select another with --context",
		e.File, e.Line, what, e.Key, of, quantifier, strings.Join(e.Patterns, ", "))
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

// HasContextGuard reports whether any patterns for contexts apply to the run.
func (f *File) HasContextGuard() bool {
	return slices.ContainsFunc(f.guards, func(g guard) bool { return len(g.Patterns) > 0 })
}

// CheckServer refuses the address of an API server that serverMatches doesn't allow.
func (f *File) CheckServer(address string) error {
	for _, g := range f.guards {
		if len(g.Servers) > 0 && countMatches(g.Servers, address, true) == 0 {
			return fmt.Errorf("%s: server %s is refused: serverMatches requires one of: %s; select another with --context",
				g.File, address, strings.Join(g.Servers, ", "))
		}
	}
	return nil
}

// ListClusterUIDs returns the UIDs that the namespace kube-system must have.
func (f *File) ListClusterUIDs() []string {
	uids := []string{f.Environment.Cluster}
	for _, g := range f.guards {
		uids = append(uids, g.ClusterUID)
	}
	return slice.Filter(uids, func(uid string) bool { return uid != "" })
}

// CheckCluster refuses another cluster than the allowed one. uid is the UID of the namespace kube-system, or "" if the
// user may not read it.
func (f *File) CheckCluster(context, uid string) error {
	subject := "the file"
	if f.Environment.Name != "" {
		subject = "environment " + f.Environment.Name
	}
	for _, wanted := range f.ListClusterUIDs() {
		if uid == "" {
			return fmt.Errorf("%s: can't check that context %q is the cluster of %s: you need permission to get namespace kube-system",
				f.Path, context, subject)
		}
		if uid != wanted {
			return fmt.Errorf("%s: context %q is refused: %s needs the cluster %s, found %s; select another with --context",
				f.Path, context, subject, wanted, uid)
		}
	}
	return nil
}

// countMatches counts no invalid pattern, which the reader has refused.
func countMatches(patterns []string, text string, isWhole bool) (count int) {
	for _, pattern := range patterns {
		if isWhole {
			pattern = "^(?:" + pattern + ")$"
		}
		if matches, err := regexp.MatchString(pattern, text); err == nil && matches {
			count++
		}
	}
	return count
}

func (g guard) check(selected string) error {
	matches := countMatches(g.Patterns, selected, g.Key == wholeContextKey)
	if matches == len(g.Patterns) || (g.Mode != MatchAnd && matches > 0) {
		return nil
	}
	return &ContextError{
		File:        g.File,
		Line:        g.Line,
		Environment: g.Environment,
		Selected:    selected,
		Key:         g.Key,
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
			isAnchored := strings.ContainsAny(p, "^$") || strings.Contains(p, `\b`) || strings.Contains(p, `\A`)
			if !isAnchored && g.Key != wholeContextKey {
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
	case "", MatchOr, MatchAnd:
	default:
		r.Found(n, at, "wanted or, and; found %s", strconv.Quote(string(mode)))
	}
	return mode
}
