package review

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"html"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"text/template"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// loadChange compares the two sides of a template in testdata/changes. There, {{pick OLD NEW}} is the value of a side.
func loadChange(t *testing.T, name string) *report.Plan {
	t.Helper()
	load := func(isNew bool) []object.Object {
		functions := template.FuncMap{
			"list": func(items ...any) []any { return items },
			"hash": func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) },
			"pick": func(before, after any) any { return map[bool]any{false: before, true: after}[isNew] },
		}
		dir := filepath.Join("testdata", "changes")
		parsed, err := template.New(name+".yaml").Funcs(functions).ParseFiles(filepath.Join(dir, name+".yaml"), filepath.Join(dir, "workload.tmpl"))
		require.NoError(t, err)
		var text bytes.Buffer
		require.NoError(t, parsed.Execute(&text, isNew))
		set, err := yamlio.Load(&text, name)
		require.NoError(t, err)
		return set.Objects
	}
	return report.New(plan.NewReview(planner.Against(load(true), load(false), nil, nil)), mask.New(nil))
}

func show(t testing.TB, view func(*report.Plan, printers.Options) error, columns int, r *report.Plan) string {
	t.Helper()
	var out bytes.Buffer
	o := printertest.Options(&out)
	o.Columns = columns
	o.Context = 1
	require.NoError(t, view(r, o))
	return out.String()
}

var (
	yamlOfPage = regexp.MustCompile(`(?s)<summary>YAML</summary>.*?</details>`)
	tag        = regexp.MustCompile(`<[^>]*>`)
)

// readPage returns the text of a page without the YAML of its objects.
func readPage(page string) string {
	_, body, _ := strings.Cut(page, "<main>")
	return html.UnescapeString(tag.ReplaceAllString(yamlOfPage.ReplaceAllString(body, ""), ""))
}

func TestEachChangeAppearsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		maxRows int
		// once are in each view once, and hidden are in none.
		once, hidden []string
	}{
		"items-have-names":                  {14, []string{"[PaymentsFail]", "[PaymentsFail #2]", "[orders:rate]", `[--keep-days]  "30" → "3"`}, []string{"rules[1]", "args[3]"}},
		"digest-follows-the-tag":            {9, []string{"platform/gateway:[v3.1.0@", "v3.2.0@", "0002"}, nil},
		"moved-items-show-their-difference": {9, []string{"- get, list on ovens", "+ delete on cronjobs, jobs", "from main", "reckless"}, []string{"trays", "1Gi"}},
		"order-stays-visible":               {14, []string{"http, order", "initContainers, order", "args, order", "LAST now first", "inserted as item 1"}, nil},
		"new-workload-keeps-its-image":      {16, []string{"runs rake holidays:import", "on secrets named feed", "+ 4 ServiceAccounts"}, nil},
		"one-change-in-many-containers":     {15, []string{"southwest", ":[1 → 2]", "legacy:3", "in all but export", "container app"}, nil},
		"variables-show-their-values":       {9, []string{"(from Secret app) → shop.example", `env[OLD]  - "true"`, `env[NEW]  + "true"`}, []string{"{value"}},
		"variables-leave-their-secret":      {7, []string{"from Secret app", "new-HOST", "new-ROLE", "new-MODE"}, nil},
		"one-edit-in-many-lines":            {19, []string{"8.0.0", "in 60 places", "[1m]", "orders_refunded"}, nil},
		"rare-edit-keeps-its-context":       {24, []string{"search:", "payments:", "reviews:", "audit:"}, nil},
		"moved-blocks-in-a-text":            {50, []string{"jobs, order", "# often"}, nil},
		"schema-details-are-counted":        {25, []string{"spec.timer  - field", "spec.door.lock  - field", "120 restated", "1.5.0"}, []string{"atomic"}},
		"version-labels-are-one-block":      {14, []string{"1.14.0 → 1.15.0", "14 changed checksums", "gateway-11", "and 2 more"}, nil},
		"many-versions-take-six-rows":       {8, []string{"more versions", "and 28 more"}, nil},
		"generated-name-is-one-entry":       {5, []string{"which is deleted", "30s → 10s", "Deployment web, worker"}, nil},
		"masked-values-stay-apart":          {8, nil, []string{"3 Secrets", "staple"}},
		"new-name-is-no-new-content":        {19, []string{"renamed from old-reader", "same content", "+ get on nodes", `aggregate-to-view"]  + "true"`, "basic → none"}, []string{"get on secrets"}},
		"similar-changes-stay-apart":        {14, []string{"as the last item", "inserted as item 1", "template.spec.resources.limits.cpu  4 → 5", `80 → "80"`}, nil},
		"data-stays-with-its-name":          {4, []string{"no data moves"}, []string{"same content"}},
		"added-key-moves-no-line":           {8, []string{"other lines only move"}, nil},
		"own-names-and-deletions":           {16, []string{ownName, "default → admin", "- 30 ConfigMaps"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := loadChange(t, name)
			screen := show(t, Review, 100, r)
			printertest.Golden(t, filepath.Join("changes", name), []byte(screen))
			assert.LessOrEqual(t, strings.Count(screen, "\n"), c.maxRows)
			comment := show(t, Markdown, 0, r)
			for view, text := range map[string]string{"screen": screen, "comment": comment, "page": readPage(show(t, HTML, 0, r))} {
				shown, _, _ := strings.Cut(text, "YAML of the grouped objects")
				for _, words := range c.once {
					assert.Equal(t, 1, strings.Count(shown, words), "%q in the %s", words, view)
				}
				for _, words := range c.hidden {
					assert.NotContains(t, shown, words, view)
				}
			}
			for line := range strings.Lines(show(t, Review, 60, r)) {
				assert.LessOrEqual(t, ansi.StringWidth(line), 60, line)
			}
		})
	}
}

func TestNoNameIsSplitIfItFitsOnARow(t *testing.T) {
	r := loadChange(t, "new-workload-keeps-its-image")
	for columns := 62; columns <= 120; columns++ {
		screen := show(t, Review, columns, r)
		for _, name := range []string{"shop-production/storefront-holiday-import", "registry.example.com/somebody-else/importer:nightly", "registry.example.com/platform/wait:1@"} {
			require.Contains(t, screen, name, "%d columns", columns)
		}
	}
}

func TestTwoEqualChangesStayWithTheirObjectsIfThatIsShorter(t *testing.T) {
	a := updateOf("a", "old", "new")
	b := updateOf("b", "old", "new")
	assert.Contains(t, shownBy(t, Review, 100, a, b), "~ 2 ConfigMaps in shop\n    a, b\n    v  old → new\n")
	a.After["own"] = "x"
	b.After["own"] = "y"
	assert.Equal(t, 2, strings.Count(shownBy(t, Review, 100, a, b), "old → new"))
}

func TestChangeOfSeveralManifestsAppearsOnce(t *testing.T) {
	var all []report.Object
	for _, name := range []string{"a", "b", "c"} {
		o := updateOf(name, "old", "new")
		o.Manifest = name
		all = append(all, o)
	}
	all[1].After["own"] = "x"
	assert.Regexp(t, `^Manifest a, b, c\n~ 3 ConfigMaps in shop\n.*\n.*\n\nManifest b\n~ ConfigMap shop/b\n`, shownBy(t, Review, 100, all...))
}

func TestRenamingNeverHidesDrift(t *testing.T) {
	variable := func(name string) any {
		return []any{map[string]any{"name": name, "value": "https://shop.example/api"}}
	}
	o := updateOf("a", variable("BY_HAND"), variable("IN_FILES"))
	o.Differences = []plan.Difference{
		{Path: `.v[name="BY_HAND"]`, Verdict: plan.VerdictRemove},
		{Path: `.v[name="IN_FILES"]`, Verdict: plan.VerdictChange},
	}
	assert.Contains(t, shownBy(t, Review, 100, o), "shop/a\n    v[].name  BY_HAND → IN_FILES\n\n")
	o.Differences[1].Verdict = plan.VerdictDrift
	assert.Regexp(t, `    v\[BY_HAND\]  - .*\n  \* v\[IN_FILES\]  \+ .*drift`, shownBy(t, Review, 100, o))
}

func TestSelectionListsEachObjectWithAllItsChanges(t *testing.T) {
	var choices []Choice
	for _, o := range loadChange(t, "one-change-in-many-containers").Objects {
		choices = append(choices, Choice{Object: o})
	}
	m := newChooser(choices, printers.Options{})
	m.press("down")
	m.press("space")
	screen := m.View().Content
	assert.Contains(t, screen, "> [ ] ~ Deployment shop/worker  3 changes, restarts Pods")
	assert.Contains(t, screen, "env[REGION]  north → southwest")
	assert.Contains(t, screen, "8 of 9 selected")
}

func TestSmallScreenGetsTheChangeOfABlockBeforeItsNames(t *testing.T) {
	r := &report.Plan{Objects: []report.Object{updateOf("a", "1", "2"), updateOf("b", "1", "2"), updateOf("c", "1", "2")}}
	blocks := ListBlocks(r, printers.Options{}, "d")
	require.Len(t, blocks, 1)
	assert.Equal(t, []string{"~ 3 ConfigMaps in shop", `    v  "1" → "2"`, "    a, b, c"}, blocks[0].Lines)
}

func TestLargeBlockNamesADozenWorkloadsOnce(t *testing.T) {
	var all []report.Object
	for i := range 30 {
		o := updateOf(fmt.Sprintf("web-%02d", i), "1", "2")
		o.Kind = "Deployment"
		o.Differences = []plan.Difference{{At: fieldpath.MakePathOrDie("v"), Verdict: plan.VerdictChange, RestartsPods: true}}
		all = append(all, o)
	}
	screen := show(t, Review, 200, &report.Plan{Objects: all})
	assert.Equal(t, 12, strings.Count(screen, "web-"))
	assert.Regexp(t, `restarts their Pods\n.* web-11 and 18 more \(--view text lists them\)\n`, screen)

	for i := range all[2:] {
		all[i].Differences = nil
	}
	assert.Contains(t, show(t, Review, 200, &report.Plan{Objects: all}), "restarts the Pods of web-28, web-29\n")
}

func newRole(rules ...any) report.Object {
	return report.Object{APIVersion: "rbac.authorization.k8s.io/v1", Kind: "Role", Name: "a", Op: plan.OpCreate, After: map[string]any{"rules": rules}}
}

func newRule(group string, names ...any) any {
	return map[string]any{"apiGroups": []any{group}, "resources": []any{"keys"}, "verbs": []any{"get"}, "resourceNames": names}
}

func TestLongPermissionIsNotCut(t *testing.T) {
	var names []any
	for i := range 12 {
		names = append(names, fmt.Sprintf("name-%060d-end", i))
	}
	screen := shownBy(t, Review, 100, newRole(newRule("vault.example", names...)))
	assert.Equal(t, len(names), strings.Count(screen, "-end"))
	assert.Contains(t, screen, "(vault.example)")
}

func TestBlocksWithoutAFullerViewCountNothing(t *testing.T) {
	var rules []any
	for i := range maxNewPermissions + 1 {
		rules = append(rules, newRule(fmt.Sprint("group", i), "main"))
	}
	for name, r := range map[string]*report.Plan{
		"role":   {Objects: []report.Object{newRole(rules...)}},
		"schema": loadChange(t, "schema-details-are-counted"),
		"text":   loadChange(t, "moved-blocks-in-a-text"),
	} {
		assert.Contains(t, fmt.Sprint(ListBlocks(r, printers.Options{Columns: 200}, "d")), "(d shows them)", name)
		assert.NotContains(t, fmt.Sprint(ListBlocks(r, printers.Options{Columns: 200}, "")), "shows them", name)
	}
}

func TestBlockWithoutLinesHasNoToggleInHTML(t *testing.T) {
	var all []report.Object
	for _, name := range []string{"a", "b"} {
		o := updateOf(name, "", "")
		o.Before["metadata"] = map[string]any{"labels": map[string]any{"version": "1"}}
		o.After["metadata"] = map[string]any{"labels": map[string]any{"version": "2"}}
		all = append(all, o)
	}
	assert.Regexp(t, `<div class="entry".*version labels.*</div>`, shownBy(t, HTML, 0, all...))
}

func TestLineOfManyPiecesKeepsItsTextAndStyles(t *testing.T) {
	var line styled
	for range 50_000 {
		line = append(line, piece{"same,", styleOld}, piece{"changed", styleOldWord})
	}
	texts := map[style]*strings.Builder{"": {}, styleOld: {}, styleOldWord: {}}
	for _, row := range line.fill(5, 0) {
		for _, p := range row {
			texts[p.Style].WriteString(p.Text)
		}
	}
	assert.Equal(t, 50_000, strings.Count(texts[styleOld].String(), "same,"))
	assert.Equal(t, 50_000, strings.Count(texts[styleOldWord].String(), "changed"))
	assert.Equal(t, "changed", line[1].Text, "the line itself stays unchanged")
}
