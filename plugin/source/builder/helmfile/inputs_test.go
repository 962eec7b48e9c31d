package helmfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// inputsOf returns the inputs of a directory of helmfiles, given as a txtar archive.
func inputsOf(t *testing.T, archive string) *inputs {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "a[1]")
	for _, f := range txtar.Parse([]byte(archive)).Files {
		path := filepath.Join(dir, f.Name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, f.Data, 0o600))
	}
	return newInputs(Program{Path: dir})
}

func TestInputsDetectFetchedSecrets(t *testing.T) {
	const top = "-- helmfile.yaml.gotmpl --\n"
	for name, c := range map[string]struct {
		files                          string
		addresses, hasUnreadableSource bool
	}{
		"plain values":       {top + "a: {{ .Values.exec }} {{ env \"A\" }}\nexec: {command: [ls]}\n", false, false},
		"address":            {top + "a: ref+vault://a#/b\n", true, false},
		"computed backend":   {top + "a: ref+{{ .Values.backend }}://a\n", true, false},
		"function":           {top + "a: {{ .Values.a | fetchSecretValue }}\n", false, true},
		"program":            {top + "a: {{exec \"pass\" (list)}}\n", false, true},
		"computed file name": {top + "a: {{ readFile .Values.a }}\n", false, true},
		"plain file":         {top + "a: {{ readFile \"d/a.txt\" }}\n-- d/a.txt --\nb\n", false, false},
		"file with address":  {top + "a: {{ readFile \"d/a.txt\" }}\n-- d/a.txt --\nref+vault://a\n", true, false},
		"helper template":    {top + "a: {{ include \"a\" . }}\n-- _a.tpl --\n{{ expandSecretRefs . }}\n", false, true},
		"computed base":      {top + "bases: [d/{{ .Values.a }}.gotmpl]\n-- d/b.gotmpl --\n{{ fetchSecretValue . }}\n", false, true},
		"files with a cycle": {top + "bases: [d/a.yaml]\n-- d/a.yaml --\nbases: [helmfile.yaml.gotmpl, a.yaml]\n", false, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := inputsOf(t, c.files)
			assert.Equal(t, c.addresses, in.addresses, "addresses")
			assert.Equal(t, c.hasUnreadableSource, in.hasUnreadableSource, "opaque")
		})
	}
}

func TestUnwrittenValuesAreSecret(t *testing.T) {
	in := inputsOf(t, `-- helmfile.yaml --
user: postgres
password: ref+file://d/store.yaml#/a
echo: ref+echo://in-an-address
escaped: "a\tb"
env: [{value: plain}, {value: "ref+vault://a"}]
mentioned: d/store.yaml
text: |
  first line
  second: ref+vault://b
-- d/store.yaml --
a: in-the-store
`)
	in.addBuilt("stage: production\n")
	for value, want := range map[scalar][]string{
		{"user", "postgres"}:                  nil,
		{"other", "a\tb"}:                     nil,
		{"value", "plain"}:                    nil,
		{"other", "production"}:               nil,
		{"password", "postgres"}:              {"postgres"},
		{"other", "postgre"}:                  {"postgre"},
		{"other", "in-an-address"}:            {"in-an-address"},
		{"other", "in-the-store"}:             {"in-the-store"},
		{"other", "a key\nof two lines\n"}:    {"a key\nof two lines\n"},
		{"text", "first line\nsecond: fetch"}: {"second: fetch"},
	} {
		assert.Equal(t, want, in.findFetchedValues([]scalar{value}), "%q", value)
	}
	in.hasUnreadableSource = true
	assert.Equal(t, []string{"production"}, in.findFetchedValues([]scalar{{"other", "production"}}), "a template may have fetched it")
}
