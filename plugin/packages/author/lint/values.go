package lint

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint/flow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// undeclaredValues finds settings and values that templates read, but that can never be set.
func undeclaredValues(p *Package) []report.Finding {
	var all []report.Finding
	for _, read := range flow.Reads(p.Files) {
		of, start := schemaFor(p, read.Path)
		if of == nil {
			continue
		}
		path := read.Path[start:]
		at, similar := of.Undeclared(path)
		_, static := (report.Leaf{Keys: path[:at+1]}).In(p.Values)
		if at < 0 || (static && start == 1) {
			continue
		}
		text := "." + strings.Join(read.Path[:start+at+1], ".") + " is not declared in a schema, so it is always empty"
		if similar != "" {
			text += "; did you mean " + similar + "?"
		}
		all = append(all, report.Finding{Severity: report.Warning, File: read.File, Line: read.Line, Text: text})
	}
	return all
}

// schemaFor returns the schema that limits a path, or nil, and the index of the first key in it.
func schemaFor(p *Package, path []string) (of *schema.Schema, start int) {
	switch {
	case len(path) > 2 && path[0] == "Application" && path[1] == "Settings":
		return p.Schemas.Settings, 2
	case len(path) < 2 || path[0] != "Values" || path[1] == "global" || path[1] == "AsMap" || hasSubchart(p, path[1]):
		return nil, 0
	case p.Schemas.Values == nil && len(p.Hooks) == 0:
		return p.Schemas.Settings, 1
	}
	return p.Schemas.Values, 1
}

func hasSubchart(p *Package, name string) bool {
	found, err := fs.Glob(p.Files, "charts/"+name+"*")
	return err == nil && len(found) > 0
}

// checkNulls finds fields of rendered objects that are null. A template has often read a missing value.
func checkNulls(p *Package, found func(report.Severity, string, string)) {
	for _, o := range p.Objects {
		paths := nullsIn(o.Body, "")
		if len(paths) > 0 {
			slices.Sort(paths)
			found(report.Warning, templateOf(o), fmt.Sprintf("%s has null in %s: set a value, or omit the field",
				nameObject(o), strings.Join(paths, ", ")))
		}
	}
}

func nullsIn(value any, path string) []string {
	var all []string
	switch v := value.(type) {
	case nil:
		if !strings.HasSuffix(path, ".creationTimestamp") { // kubectl generates it
			all = append(all, path)
		}
	case map[string]any:
		for key, item := range v {
			all = append(all, nullsIn(item, report.Below(path, key))...)
		}
	case []any:
		for i, item := range v {
			all = append(all, nullsIn(item, fmt.Sprintf("%s[%d]", path, i))...)
		}
	}
	return all
}
