package builder

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/helmfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// example is a code block of a document, or a whole file.
type example struct{ name, kind, text string }

var (
	blocks   = regexp.MustCompile("(?ms)^```(yaml|json)([^\n]*)\n(.*?)^```$")
	examples = []string{"../../../README.md", "../../../docs/*.md", "../../../docs/*/*.md", "../../../demo/*.yaml", "../../../docs/rbac/*.yaml"}
)

var renderedExample = regexp.MustCompile(`(values| helmfile|/kustomization)\.yaml$`)

// packagePage matches the names of examples in docs/packages.
var packagePage = regexp.MustCompile(`^(write|run|format)\.md`)

// readExamples returns all YAML and JSON examples that users may copy.
func readExamples(t *testing.T) []example {
	t.Helper()
	var out []example
	for _, glob := range examples {
		files, err := filepath.Glob(glob)
		require.NoError(t, err)
		require.NotEmpty(t, files, glob)
		for _, file := range files {
			content, err := os.ReadFile(file)
			require.NoError(t, err)
			if strings.HasSuffix(file, ".yaml") {
				out = append(out, example{filepath.Base(file), "yaml", string(content)})
				continue
			}
			for _, m := range blocks.FindAllStringSubmatch(string(content), -1) {
				out = append(out, example{filepath.Base(file) + m[2], m[1], m[3]})
			}
		}
	}
	return out
}

// TestExamplesOfDocuments checks every example in the documents with the code that
// reads such files, and with the published schema if there is one.
func TestExamplesOfDocuments(t *testing.T) {
	seen := map[string]int{}
	for _, e := range readExamples(t) {
		// Examples of packages have their own tests, and templates aren't valid YAML. TestDocuments
		// renders the values, helmfiles and kustomizations of the guides.
		if packagePage.MatchString(e.name) || renderedExample.MatchString(e.name) {
			continue
		}
		what := e.check(t)
		seen[what]++
	}
	for _, what := range []string{"tazuna.yaml", "GenesisSecret", "manifests", "rules", "objects", "event"} {
		assert.NotZero(t, seen[what], "no example of %s was found: %v", what, seen)
	}
}

// check detects the type of an example from its keys and reads it.
func (e example) check(t *testing.T) string {
	t.Helper()
	if e.kind == "json" {
		for _, line := range strings.Split(strings.TrimSpace(e.text), "\n") {
			var event any
			require.NoError(t, json.Unmarshal([]byte(line), &event), "%s: %s", e.name, line)
			require.NoError(t, schemaOf(t, "events.v1alpha1.json").Validate(event), "%s: %s", e.name, line)
		}
		return "event"
	}
	var document any
	first, _, _ := strings.Cut(e.text, "\n---\n")
	require.NoError(t, yaml.UnmarshalStrict(withoutTemplates(first), &document), "%s:\n%s", e.name, e.text)
	if list, ok := document.([]any); ok {
		if first, _ := list[0].(map[string]any); first["type"] == nil {
			return "part" // part of a Prometheus rule
		}
		e.text = "spec:\n  manifests:\n" + indented(e.text)
		e.checkTazuna(t)
		return "manifests"
	}
	top, ok := document.(map[string]any)
	require.True(t, ok, "%s: wanted a mapping or a list:\n%s", e.name, e.text)
	kind, _ := top["kind"].(string)
	switch {
	case kind == "Tazuna", kind == "" && top["spec"] != nil:
		e.checkTazuna(t)
		return "tazuna.yaml"
	case kind == "GenesisSecret":
		require.NoError(t, schemaOf(t, "tazuna-genesissecret.v1.json").Validate(document), e.text)
		_, _, err := secretsource.Parse([]byte(e.text), e.name, false)
		require.NoError(t, err, "%s:\n%s", e.name, e.text)
		return "GenesisSecret"
	case kind == "" && (top["data"] != nil || strings.Contains(e.text, "script:")): // of a ConfigMap, or of a pipeline
		return "part"
	case kind == "" && top["vars"] != nil:
		_, err := helmfile.ParseHint([]byte(e.text), e.name, false)
		require.NoError(t, err, "%s:\n%s", e.name, e.text)
		return "hint"
	case kind == "":
		e.text = "apiVersion: kapp.k14s.io/v1alpha1\nkind: Config\n" + e.text
		kind = "Config"
	}
	if kind == "Config" { // the rules reader expects an object with a name
		e.text += "metadata: {name: rules}\n"
	}
	set, err := yamlio.Load(strings.NewReader(e.text), e.name)
	require.NoError(t, err, "%s:\n%s", e.name, e.text)
	require.NotEmpty(t, set.Objects, e.name)
	_, rest, err := new(rules.Loader).Extract(set.Objects)
	require.NoError(t, err, "%s:\n%s", e.name, e.text)
	if len(rest) < len(set.Objects) {
		return "rules"
	}
	return "objects"
}

// withoutTemplates replaces each variable of an environment with a word, and drops the lines of conditions, so that
// the text is YAML.
func withoutTemplates(text string) []byte {
	text = regexp.MustCompile(`(?m)^ *\{\{- (if .*|end) }}$`).ReplaceAllString(text, "")
	return regexp.MustCompile(`\{\{ \.Vars\.\w+ }}`).ReplaceAll([]byte(text), []byte("word"))
}

func (e example) checkTazuna(t *testing.T) {
	t.Helper()
	var document any
	require.NoError(t, yaml.UnmarshalStrict(withoutTemplates(e.text), &document), "%s:\n%s", e.name, e.text)
	require.NoError(t, schemaOf(t, "tazuna.v1.json").Validate(document), "%s:\n%s", e.name, e.text)
	options := config.LoadOptions{
		Types:    ConfigTypes(),
		ReadText: otherFile,
		Exists:   func(string) bool { return true },
	}
	if strings.Contains(e.text, "\n  environments:") {
		options.Environment = "prod"
	}
	_, err := config.Parse([]byte(e.text), e.name, options)
	require.NoError(t, err, "%s:\n%s", e.name, e.text)
}

func indented(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n    ") + "\n"
}

// otherFile returns the content of a file that an example names, which is a file with
// rules or an included file.
func otherFile(path string) ([]byte, error) {
	if strings.Contains(path, "rules") {
		return []byte("apiVersion: kapp.k14s.io/v1alpha1\nkind: Config\n"), nil
	}
	return []byte("spec: {manifests: []}"), nil
}
