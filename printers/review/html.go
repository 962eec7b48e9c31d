package review

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"maps"
	"path"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

var (
	//go:embed html/page.html
	pageTemplate string
	//go:embed html/page.css
	pageStyle string
	//go:embed html/page.js
	pageScript string
)

// page is the data of html/page.html.
type page struct {
	Context string
	Closing styled
	Notes   []string
	Effects []styled
	Risks   []styled
	Entries []pageEntry
	// Refusals are the obstacles of the plan, and the ways on.
	RefusalTitle string
	Refusals     []string
	// Ops, Kinds and Namespaces are the values of the filters.
	Ops, Kinds, Namespaces []string
	Style                  template.CSS
	Script                 template.JS
	// ScriptHash lets the browser run this script and no other.
	ScriptHash string
}

// pageEntry is an object. Without an ID, it has shared changes or fields that were added by hand.
type pageEntry struct {
	ID, Op, Kind, Namespace string
	Drift, Open             bool
	Title, Facts            styled
	Lines, Text             []styled
	// IsFirstOfRest marks the start of the objects that have no entry in the changes view.
	IsFirstOfRest bool
}

// HTML prints a plan as one page that makes no requests. It has the entries of the changes view,
// and for every object the lines of the text view.
func HTML(r *report.Plan, options printers.Options) error {
	t, err := template.New("page").Parse(pageTemplate)
	if err != nil {
		return err
	}
	o := newLayout(r, options)
	o.Columns = printers.DefaultColumns
	o.fullView = "the YAML on this page"
	hash := sha256.Sum256([]byte(pageScript))
	data := page{
		Context:      printers.CleanCell(r.Context),
		Closing:      closing(r),
		Notes:        o.documentNotes(r),
		RefusalTitle: r.TitleObstacles() + ".",
		Refusals:     o.listRefusals(r),
		Effects:      o.effectLines(o.effects),
		Risks:        o.riskLines(r),
		Style:        template.CSS(pageStyle),
		Script:       template.JS(pageScript),
		ScriptHash:   base64.StdEncoding.EncodeToString(hash[:]),
	}
	data.Entries, err = o.pageEntries(r)
	if err != nil {
		return err
	}
	data.Ops = distinct(data.Entries, func(e pageEntry) string { return e.Op })
	data.Kinds = distinct(data.Entries, func(e pageEntry) string { return e.Kind })
	data.Namespaces = distinct(data.Entries, func(e pageEntry) string { return e.Namespace })
	out := bufio.NewWriter(options.Out) // the page is a file, and its script must keep its hash
	if err := t.Execute(out, data); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return out.Flush()
}

// pageEntries returns the entries of the changes view. The objects that only blocks name follow, folded, so that
// links, filters and the search find every object.
func (o layout) pageEntries(r *report.Plan) ([]pageEntry, error) {
	all := o.entries(r)
	grouped := urgentFirst(o.group(all))
	var out []pageEntry
	for i, e := range append(grouped, subtract(all, grouped)...) {
		shown, err := o.newPageEntry(e)
		if err != nil {
			return nil, err
		}
		shown.IsFirstOfRest = i == len(grouped)
		out = append(out, shown)
	}
	var added []pageEntry
	for _, s := range printers.GroupAdded(r.Added, cmp.Or(r.AddedRemedy, printers.RemoveAddedInPlan), o.Names) {
		added = append(added, pageEntry{Open: true, Drift: true, Title: as(styleDrift, s.Title), Lines: o.addedLines(s)})
	}
	return slices.Insert(out, len(grouped), added...), nil
}

func (o layout) newPageEntry(e *entry) (pageEntry, error) {
	r := e.object
	shown := pageEntry{
		Open:  len(e.items) > 0,
		Drift: e.drift > 0 || r.Missing,
		Title: e.title,
		Facts: e.facts,
		Lines: o.itemLines(e.items),
	}
	if e.isBlock() {
		return shown, nil
	}
	shown.ID = anchor(r)
	shown.Op = printers.HeadingWord(r)
	shown.Kind = printers.CleanCell(r.Kind)
	shown.Namespace = cmp.Or(printers.CleanCell(r.Namespace), "(cluster)")
	var err error
	shown.Text, err = yamlLines(r)
	return shown, err
}

// anchor identifies an object in links.
func anchor(r report.Object) string {
	return printers.CleanCell(path.Join(r.APIVersion, r.Kind, r.Namespace, r.Name))
}

// yamlLines returns the changed lines of an object's YAML with their context.
func yamlLines(r report.Object) ([]styled, error) {
	before, after, err := printers.EncodePair(r)
	if err != nil {
		return nil, fmt.Errorf("print %s: %w", printers.ObjectTitle(r), err)
	}
	styles := map[printers.RowKind]style{printers.RowRemoved: styleOld, printers.RowAdded: styleNew}
	var out []styled
	for _, line := range printers.NewRows(before.Lines, after.Lines, linediff.Compare(before.Lines, after.Lines), printers.DefaultContext) {
		text := string(rune(line.Kind)) + " " + printers.Clean(line.Text)
		if line.Kind == printers.RowGap {
			text = "  …"
		}
		out = append(out, as(styles[line.Kind], text))
	}
	return out, nil
}

func distinct(entries []pageEntry, value func(pageEntry) string) []string {
	found := map[string]bool{}
	for _, e := range entries {
		found[value(e)] = true
	}
	delete(found, "")
	return slices.Sorted(maps.Keys(found))
}
