package chart

import (
	"slices"
	"strconv"
	"strings"

	"helm.sh/helm/v4/pkg/release/v1/util"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// document is one document of a template's output.
type document struct {
	file   string
	text   string
	number int // counted from 1
	line   int // line of the output where it begins, counted from 1
}

// documents splits output as Helm does. Helm differs from YAML: text may follow "---"
// on the same line, and leading blanks of a document are dropped.
func documents(file, text string) []document {
	parts := util.SplitManifests(text)
	var all []document
	position := 0
	for i := range len(parts) {
		part := parts["manifest-"+strconv.Itoa(i)]
		if at := strings.Index(text[position:], part); at >= 0 {
			position += at
		}
		all = append(all, document{
			file: file, text: part, number: i + 1,
			line: 1 + strings.Count(text[:position], "\n"),
		})
		position = min(position+len(part), len(text))
	}
	return all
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
		set.Objects[i].Origin.Document, set.Objects[i].Source = d.number, nil
	}
	for i := range set.Warnings {
		set.Warnings[i].Origin.Document = d.number
	}
	if len(r.Faults) == 0 {
		return set, nil
	}
	yamlio.SortFindings(r.Faults)
	lines := strings.Split(d.text, "\n")
	for i, f := range r.Faults {
		r.Faults[i].Document = d.number
		if shown := shownLine(lines, f.Line-r.Offset); shown != "" {
			r.Faults[i].Text += ", at " + strconv.Quote(shown)
		}
	}
	return set, r.Faults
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
