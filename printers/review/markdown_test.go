package review

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/renderer/html"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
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
	r := &report.Plan{Context: markup, Warnings: []string{markup}, Objects: []report.Object{withMarkup()}}
	require.NoError(t, Markdown(r, printertest.Options(&source)))
	require.NoError(t, goldmark.New(goldmark.WithRendererOptions(html.WithUnsafe())).Convert(source.Bytes(), &page))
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
