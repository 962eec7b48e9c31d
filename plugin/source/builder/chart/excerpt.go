package chart

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// excerptLines is the number of lines before and after a mistake.
const excerptLines = 3

// Excerpt has the rendered lines around a mistake.
type Excerpt struct {
	// Masked is part of the text of the error. Plain may have secrets.
	Masked, Plain string
}

// keyTest reports whether a key in the output of a template is known from another place. An unknown one may be a part of
// a secret.
type keyTest func(key string) bool

// isAnyKey is the keyTest for files that aren't templates, or that Helm has already parsed.
func isAnyKey(string) bool { return true }

// newKeyTest knows the keys that the templates spell out, and those of the values. The other files of a chart don't
// count, since they may have the secret.
func (c *Chart) newKeyTest(values map[string]any) keyTest {
	return func(key string) bool {
		spelling := regexp.MustCompile(`(^|[^\w./-])` + regexp.QuoteMeta(strings.ToValidUTF8(key, "?")) + ":")
		return hasNestedKey(values, key) || hasTemplateWith(c.loaded, spelling)
	}
}

// hasTemplateWith also searches the sub-charts.
func hasTemplateWith(c *helmchart.Chart, pattern *regexp.Regexp) bool {
	for _, template := range c.Templates {
		if pattern.Match(template.Data) {
			return true
		}
	}
	return slices.ContainsFunc(c.Dependencies(), func(child *helmchart.Chart) bool { return hasTemplateWith(child, pattern) })
}

func hasNestedKey(value any, key string) bool {
	switch v := value.(type) {
	case map[string]any:
		_, found := v[key]
		return found || hasNestedKey(slices.Collect(maps.Values(v)), key)
	case []any:
		return slices.ContainsFunc(v, func(item any) bool { return hasNestedKey(item, key) })
	}
	return false
}

// cutExcerpt returns the lines around a line of the template's output.
func (d document) cutExcerpt(mistake int, isKnownKey keyTest) Excerpt {
	var e Excerpt
	if mistake < d.line {
		return e
	}
	for i, line := range strings.Split(d.text, "\n") {
		number := d.line + i
		isNear := number >= mistake-excerptLines && number <= mistake+excerptLines
		if !isNear || strings.TrimSpace(line) == "" {
			continue
		}
		mark := " "
		if number == mistake {
			mark = ">"
		}
		prefix := fmt.Sprintf("\n  %s %3d | ", mark, number)
		e.Masked += prefix + mask.YAMLLine(line, isKnownKey)
		e.Plain += prefix + line
	}
	return e
}

// ShowRenderedLines is for commands with the flag --show-secrets. If the flag is set, the returned error has
// the rendered lines of every OutputError in err. Otherwise it names the flag. Other errors are unchanged.
func ShowRenderedLines(err error, showSecrets bool) error {
	excerpts := listExcerpts(err)
	if len(excerpts) == 0 {
		return err
	}
	if !showSecrets {
		return fmt.Errorf("%w\nuse --show-secrets to see the rendered lines", err)
	}
	text := err.Error()
	for _, e := range excerpts {
		text = strings.Replace(text, e.Masked, e.Plain, 1)
	}
	return &unmaskedError{text: text, err: err}
}

// Unmask returns a copy of the error whose findings have the rendered lines. They may have secrets.
func (e *OutputError) Unmask() *OutputError {
	findings := slices.Clone(e.Findings)
	for _, excerpt := range e.Excerpts {
		for i, f := range findings {
			if text, hasExcerpt := strings.CutSuffix(f.Text, excerpt.Masked); hasExcerpt {
				findings[i].Text = text + excerpt.Plain
				break
			}
		}
	}
	return &OutputError{Findings: findings}
}

func listExcerpts(err error) []Excerpt {
	switch e := err.(type) { //nolint:errorlint // errors.As stops at the first of several charts
	case nil:
		return nil
	case *OutputError:
		return e.Excerpts
	case interface{ Unwrap() []error }:
		var all []Excerpt
		for _, joinedErr := range e.Unwrap() {
			all = append(all, listExcerpts(joinedErr)...)
		}
		return all
	}
	return listExcerpts(errors.Unwrap(err))
}

type unmaskedError struct {
	text string
	err  error
}

func (e *unmaskedError) Error() string { return e.text }

func (e *unmaskedError) Unwrap() error { return e.err }
