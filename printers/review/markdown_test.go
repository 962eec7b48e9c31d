package review

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/renderer/html"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// markup is a text that tries to leave its element and its code block.
const markup = "\"></code></pre></details><img src=x>\n```\n````\n\n# title [link](x)\n<script>1</script>"

func withMarkup() report.Object {
	o := updateOf(markup, "a\nb", markup)
	o.Kind, o.Namespace, o.Notes = markup, markup, []string{markup}
	return o
}

func TestMarkdownGolden(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, Markdown(printertest.SampleReport(t), printertest.Options(&out)))
	printertest.Golden(t, "markdown", out.Bytes())
}

func TestUserTextStaysTextInMarkdown(t *testing.T) {
	var source, page bytes.Buffer
	r := &report.Plan{Context: markup, Remarks: plan.Findings{plan.Caution(plan.TypeInput, "%s", markup)}, Objects: []report.Object{withMarkup()}}
	require.NoError(t, Markdown(r, printertest.Options(&source)))
	require.NoError(t, html.New(html.WithUnsafe()).Render(&page, source.Bytes(), parser.New().Parse(source.Bytes())))
	assert.NotRegexp(t, `<(img|script|h1|a)\b`, page.String())
	assert.Equal(t, 2, strings.Count(page.String(), "</details>"))
	assert.Contains(t, page.String(), "&lt;img src=x&gt;")
}

func TestLongCommentKeepsDeletions(t *testing.T) {
	var all []report.Object
	for i := range 1000 {
		all = append(all, updateOf(fmt.Sprint("o", i), "", strings.Repeat(fmt.Sprintln("line", i), 50)))
	}
	text := shownBy(t, Markdown, 0, append(all, printertest.DeletedRole(t))...)
	assert.LessOrEqual(t, len(text), 65000)
	assert.Contains(t, text, "no longer in the files")
	assert.Regexp(t, `incomplete.* of 1001 entries are shortened, and the last \d+ are left out`, text)
}

func newConfigMap(name string, lines int) report.Object {
	return report.Object{Kind: "ConfigMap", Name: name, Op: plan.OpCreate, After: map[string]any{"v": strings.Repeat("line of "+name+"\n", lines)}}
}

func TestCommentHasTheContentOfNewObjects(t *testing.T) {
	binding := report.Object{Kind: "RoleBinding", Name: "readers", Op: plan.OpCreate, After: printertest.Body(t,
		"{roleRef: {name: admin}, subjects: [{kind: Group, name: interns}, {kind: ServiceAccount, namespace: ci, name: builder}]}")}
	small := shownBy(t, Markdown, 0, binding)
	assert.Regexp(t, `<details open><summary>.*grants admin, to Group interns, ServiceAccount ci/builder</code></summary>`, small)
	assert.Contains(t, small, "+   name: interns\n")
	assert.Contains(t, shownBy(t, Review, 70, binding), "Group interns, ServiceAccount ci/builder")

	large := shownBy(t, Markdown, 0, binding, newConfigMap("a", 100))
	assert.NotContains(t, large, "<details open>")
	assert.NotContains(t, large, "incomplete")
	assert.Equal(t, 100, strings.Count(large, "line of a"))
}

func TestContentOfNewObjectsOnlyGetsTheRemainingRoom(t *testing.T) {
	for _, size := range [][2]int{{1, 20000}, {20, 500}, {300, 30}, {3000, 1}} {
		all := []report.Object{updateOf("changed", "", strings.Repeat("a changed line\n", 500)), newConfigMap("tiny", 1)}
		for i := range size[0] {
			all = append(all, newConfigMap(fmt.Sprint("large-", i), size[1]))
		}
		text := shownBy(t, Markdown, 0, all...)
		assert.LessOrEqual(t, len(text), printers.MaxCommentBytes, size)
		assert.Regexp(t, `incomplete.*The YAML of new objects is shortened or left out in \d+ entr`, text, size)
		if size[0] <= 300 {
			assert.Equal(t, 500, strings.Count(text, "a changed line"), size)
			for _, o := range all {
				assert.Regexp(t, `[ /]`+o.Name+`[,<\n]`, text, size)
			}
			assert.Contains(t, text, "line of tiny", size)
			assert.Contains(t, text, "line of large-", size)
		}
	}
}

func TestShortenedRefusalKeepsItsReason(t *testing.T) {
	refused := updateOf("refused", "", strings.Repeat("a changed line\n", 10000))
	refused.Op, refused.Reason = plan.OpBlocked, "the policy denies it"
	assert.Regexp(t, `(?s)<details open>.*the policy denies it.*more lines`, shownBy(t, Markdown, 0, refused))
}

func TestCommentWrapsNoChangedLine(t *testing.T) {
	before := "rule for the path /checkout from the office network and from the warehouse network on weekdays: allow"
	after := "policy about every request that reaches this proxy through the public load balancer at any hour: deny"
	for _, around := range []string{"", "listen 8080\n"} {
		text := shownBy(t, Markdown, 0, updateOf("proxy", around+before+"\n", around+after+"\n"))
		assert.Regexp(t, `(?m)^-.*allow.*\n\+.*deny`, text)
	}
}

func TestEverydayReleaseNeedsNoClick(t *testing.T) {
	r := loadChange(t, "one-change-in-many-containers")
	r.Objects = append(r.Objects, loadChange(t, "new-workload-keeps-its-image").Objects...)
	r.Remarks = plan.Findings{plan.Note(plan.TypeInput, "a file is ignored")}
	text := show(t, Markdown, 0, r)
	visible := regexp.MustCompile(`(?s)(<details><summary>.*?</summary>).*?</details>`).ReplaceAllString(text, "$1")
	assert.Regexp(t, `(?s)southwest.*somebody-else/importer:nightly.*a file is ignored`, visible)
	assert.Contains(t, visible, "importer-0, importer-1")
	assert.NotContains(t, visible, "apiVersion")
}

func TestCutKeepsLossesBeforeDetails(t *testing.T) {
	all := loadChange(t, "schema-details-are-counted").Objects
	for i := range 200 {
		replaced := updateOf(fmt.Sprint("replaced-", i), "", strings.Repeat(fmt.Sprintln("a detail of", i), 100))
		replaced.Op = plan.OpReplace
		all = append(all, replaced, updateOf(fmt.Sprint("edited-", i), "", strings.Repeat(fmt.Sprintln("line", i), 50)))
	}
	for i := range 1000 {
		all = append(all, report.Object{Kind: "Secret", Name: fmt.Sprint("deleted-", i), Op: plan.OpDelete})
	}
	text := shownBy(t, Markdown, 0, all...)
	assert.LessOrEqual(t, len(text), printers.MaxCommentBytes)
	assert.Equal(t, 1000, strings.Count(text, "deleted-"))
	assert.Equal(t, 200, strings.Count(text, "/replaced-"))
	assert.Contains(t, text, "spec.timer  - field")
	assert.Contains(t, text, "This comment is incomplete")
}
