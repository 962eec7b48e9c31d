package chart

import (
	"runtime"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// document is one document of a template's output.
type document struct {
	file   string
	text   string
	number int // counted from 1
	line   int // line of the output where it begins, counted from 1
}

// splitDocuments splits output as Helm does, without its slow regular expression. Helm differs from YAML:
// text may follow "---" on the same line, and leading blanks of a document are dropped.
func splitDocuments(file, text string) (all []document) {
	const marker = "---"
	line := 1
	skipBlanks := func(part string) string {
		rest := strings.TrimLeftFunc(part, unicode.IsSpace)
		line += strings.Count(part[:len(part)-len(rest)], "\n")
		return rest
	}
	parts := strings.SplitAfter(strings.TrimPrefix(skipBlanks(text), marker), "\n"+marker)
	for i, part := range parts {
		if i < len(parts)-1 {
			part = strings.TrimSuffix(part, marker)
		}
		part = skipBlanks(part)
		if part != "" {
			all = append(all, document{file: file, text: part, number: len(all) + 1, line: line})
		}
		line += strings.Count(part, "\n")
	}
	return all
}

// loadAll reads documents on all cores, and keeps their order. An error is an *OutputError.
func loadAll(
	all []document, isKnownKey keyTest, load func(document) (object.Set, []yamlio.Finding),
) (set object.Set, err error) {
	sets := make([]object.Set, len(all))
	faults := make([][]yamlio.Finding, len(all))
	var loads errgroup.Group
	loads.SetLimit(runtime.GOMAXPROCS(0))
	for i, d := range all {
		loads.Go(func() error {
			sets[i], faults[i] = load(d)
			return nil
		})
	}
	_ = loads.Wait() // the faults are the errors
	for _, one := range sets {
		set.Objects = append(set.Objects, one.Objects...)
		set.Warnings = append(set.Warnings, one.Warnings...)
	}
	return set, newOutputError(all, faults, isKnownKey)
}

// newOutputError returns nil if no document has a fault. The first fault of each document gets an excerpt.
func newOutputError(all []document, faults [][]yamlio.Finding, isKnownKey keyTest) error {
	invalid := &OutputError{}
	for i, found := range faults {
		if len(found) == 0 {
			continue
		}
		all[i].addKeys(found, isKnownKey)
		excerpt := all[i].cutExcerpt(found[0].Line, isKnownKey)
		found[0].Text += excerpt.Masked
		invalid.Findings = append(invalid.Findings, found...)
		if excerpt.Masked != excerpt.Plain {
			invalid.Excerpts = append(invalid.Excerpts, excerpt)
		}
	}
	if len(invalid.Findings) == 0 {
		return nil
	}
	return invalid
}

// loadRendered reads a document of a template's output with the line break that Helm
// adds to it. The break is part of a value if the document ends with a text block (|+).
// Helm adds none to a hook.
func (d document) loadRendered(strictKeys bool) (object.Set, []yamlio.Finding) {
	ended := d
	ended.text += "\n"
	set, faults := ended.load(strictKeys)
	if strings.HasSuffix(d.text, "\n") && slices.ContainsFunc(set.Objects, isHook) {
		return d.load(strictKeys)
	}
	return set, faults
}

func isHook(o object.Object) bool { return o.Annotation(helm.HookAnnotation) != "" }

// load reads the objects of the document. The positions of objects, warnings and
// findings refer to the whole output.
func (d document) load(strictKeys bool) (object.Set, []yamlio.Finding) {
	r := &yamlio.Reader{File: d.file, Dialect: yamlio.Rendered, Offset: d.line - 1}
	if strictKeys {
		r.Dialect = yamlio.Objects
	}
	set, _ := r.Objects([]byte(d.text), nil)
	for i := range set.Objects {
		set.Objects[i].Origin.Document = d.number
		set.Objects[i].Source = nil
	}
	for i := range set.Warnings {
		set.Warnings[i].Origin.Document = d.number
	}
	if len(r.Faults) == 0 {
		return set, nil
	}
	yamlio.SortFindings(r.Faults)
	for i := range r.Faults {
		r.Faults[i].Document = d.number
	}
	return set, r.Faults
}

// addKeys adds the key of its line to each fault.
func (d document) addKeys(faults []yamlio.Finding, isKnownKey keyTest) {
	lines := strings.Split(d.text, "\n")
	for i, f := range faults {
		shown := shownLine(lines, f.Line-d.line+1)
		key := strings.TrimSuffix(strings.TrimLeft(shown, " \t-"), ":")
		if shown != "" && isKnownKey(key) {
			faults[i].Text += ", at " + strconv.Quote(shown)
		}
	}
}

// shownLine returns the key of a rendered line without its value. Rendered text may
// hold a secret, and the key is enough to find the line in a template.
func shownLine(lines []string, line int) string {
	if line < 1 || line > len(lines) {
		return ""
	}
	text := lines[line-1]
	key, _, found := strings.Cut(text, ": ")
	if !found {
		key, found = strings.CutSuffix(strings.TrimRight(text, " \r"), ":")
	}
	if !found || len(key) > 100 {
		return ""
	}
	return key + ":"
}
