package object

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The files below testdata/cases reproduce problems that users of similar tools have
// reported. Each test states the correct result.

func TestLoadReadsSampleFiles(t *testing.T) {
	tests := map[string][]string{
		"Y03/crlf-bom.yaml":       {"ConfigMap lines-a", "ConfigMap lines-b"},
		"Y05/anchors.yaml":        {"Deployment.apps anchors"},
		"Y07/lists.yaml":          {"ConfigMap item-a", "ConfigMap item-b", "Role.rbac.authorization.k8s.io item-c"},
		"Y07/null-items.yaml":     nil,
		"I01/two-versions.yaml":   {"HorizontalPodAutoscaler.autoscaling default/same", "HorizontalPodAutoscaler.autoscaling default/same", "HorizontalPodAutoscaler.autoscaling same"},
		"I03/1-core.yaml":         {"Event default/moved"},
		"I03/2-events-group.yaml": {"Event.events.k8s.io default/moved"},
		"I07/homeless.yaml":       {"ConfigMap homeless", "ConfigMap default/housed"},
		"I09/same-kind.yaml":      {"CustomResourceDefinition.apiextensions.k8s.io deployments.demo.example", "Deployment.demo.example default/twin", "Deployment.apps default/twin"},
		"I11/1-crd-both.yaml":     {"CustomResourceDefinition.apiextensions.k8s.io widgets.demo.example", "Widget.demo.example default/old"},
		"S07/1-list.yaml":         {"Secret default/boxed"},
	}
	for name, want := range tests {
		t.Run(name, func(t *testing.T) {
			set := loadCase(t, name)
			assert.Equal(t, want, refs(set))
			assert.Empty(t, set.Warnings)
		})
	}
}

func TestLoadRefusesInvalidSampleFiles(t *testing.T) {
	tests := map[string]string{
		"Y01/dup-key.yaml":  `Y01/dup-key.yaml: document 1, line 17: the key "env" is defined twice, first on line 15 (spec.template.spec.containers[0].env)`,
		"I05/generate.yaml": `I05/generate.yaml: document 2, line 8: Job: an object with generateName can't be applied or tracked, because each run would create another one; set metadata.name (metadata.generateName)`,
	}
	for name, want := range tests {
		t.Run(name, func(t *testing.T) {
			set, err := loadCaseFile(t, name)
			require.EqualError(t, err, want)
			assert.Empty(t, set.Objects, "no document of the file is used")
		})
	}
}

// TestEquivalentFilesHaveTheSameContent compares pairs of files with the same content.
func TestEquivalentFilesHaveTheSameContent(t *testing.T) {
	tests := map[string]struct{ a, b string }{
		"byte order mark and CRLF": {"Y03/crlf-bom.yaml", "Y03/plain.yaml"},
		"nulls":                    {"Y11/nulls.yaml", "Y11/without.yaml"},
		"wrapped base64":           {"Y17/wrapped.yaml", "Y17/single.yaml"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			a, b := loadCase(t, test.a), loadCase(t, test.b)
			require.Equal(t, refs(a), refs(b))
			for i := range a.Objects {
				x, y := a.Objects[i].Body, b.Objects[i].Body
				assert.True(t, Equal(Normalise(DropNulls(x, nil)), Normalise(DropNulls(y, nil))))
				hashX, err := Hash(Normalise(DropNulls(x, nil)))
				require.NoError(t, err)
				hashY, err := Hash(Normalise(DropNulls(y, nil)))
				require.NoError(t, err)
				assert.Equal(t, hashX, hashY)
			}
		})
	}
}

func TestWindowsLineEndsInsideText(t *testing.T) {
	set := loadCase(t, "Y03/crlf-bom.yaml")
	assert.Equal(t, "one\ntwo\n", Field(set.Objects[0].Body, "data", "text"))
}

func TestMergeKeys(t *testing.T) {
	set := loadCase(t, "Y05/anchors.yaml")
	containers := Field(set.Objects[0].Body, "spec", "template", "spec", "containers")
	assert.Equal(t, []any{
		map[string]any{"name": "one", "image": "registry.example/demo:1", "env": []any{
			map[string]any{"name": "MODE", "value": "a"}, map[string]any{"name": "EXTRA", "value": "x"},
		}},
		map[string]any{"name": "two", "image": "registry.example/demo:1", "env": []any{
			map[string]any{"name": "MODE", "value": "b"},
		}},
	}, containers)

	written, err := EncodeYAML(set.Objects[0].Body)
	require.NoError(t, err)
	assert.NotContains(t, string(written), "<<")
	again, err := Load(strings.NewReader(string(written)), "out.yaml")
	require.NoError(t, err)
	assert.Equal(t, set.Objects[0].Body, again.Objects[0].Body)
}

func TestBigIntegersKeepTheirDigits(t *testing.T) {
	a := loadCase(t, "Y09/2-cr-a.yaml").Objects[0]
	b := loadCase(t, "Y09/2-cr-b.yaml").Objects[0]
	assert.Equal(t, map[string]any{"id": int64(9007199254740993), "other": int64(9123456789012345678)}, b.Body["spec"])
	assert.False(t, Equal(a.Body, b.Body))

	hashA, err := Hash(a.Body)
	require.NoError(t, err)
	hashB, err := Hash(b.Body)
	require.NoError(t, err)
	assert.NotEqual(t, hashA, hashB, "the hashes differ, since the last digits do")

	sent, err := EncodeJSON(b.Body)
	require.NoError(t, err)
	assert.Contains(t, string(sent), `"id":9007199254740993,"other":9123456789012345678`)
}

func TestOneLongLine(t *testing.T) {
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("no python3 to generate the input")
	}
	text, err := exec.Command(python, "testdata/cases/Y13/gen.py").Output()
	require.NoError(t, err)
	set := load(t, string(text))
	require.Len(t, set.Objects, 1)
	assert.Len(t, Field(set.Objects[0].Body, "data", "json"), 300000)

	written, err := EncodeYAML(set.Objects[0].Body)
	require.NoError(t, err)
	assert.Equal(t, 6, strings.Count(string(written), "\n"), "the long line isn't wrapped")
}

func TestKeysLikeNumbersAndDatesStayText(t *testing.T) {
	keys := loadCase(t, "Y15/keys.yaml")
	assert.Equal(t, map[string]any{"8080": "web"}, keys.Objects[0].Body["data"])

	dates := loadCase(t, "Y15/dates.yaml")
	assert.Equal(t, map[string]any{"day": "2026-01-02"}, dates.Objects[0].Body["data"])
	assert.Equal(t, "2026-01-02", dates.Objects[0].Annotation("released"))
}

func TestBase64OverSeveralLines(t *testing.T) {
	set := loadCase(t, "Y17/wrapped.yaml")
	blob := Field(Normalise(set.Objects[0].Body), "binaryData", "blob").(string)
	raw, ok := DecodeBase64(blob)
	require.True(t, ok)
	assert.Equal(t, []byte{0xff, 0xfe, 0x00, 0x01}, raw[:4])
	assert.NotContains(t, blob, "\n")
	assert.Contains(t, Field(set.Objects[0].Body, "binaryData", "blob"), "\n", "the sent value keeps its line breaks")
}

func TestRenamedKeyInStringData(t *testing.T) {
	first := FoldStringData(loadCase(t, "S03/1-rename.yaml").Objects[0].Body)
	second := FoldStringData(loadCase(t, "S03/2-rename.yaml").Objects[0].Body)
	assert.Equal(t, map[string]any{"user": "YWRtaW4=", "pass": "Zmlyc3Q="}, first["data"])
	assert.Equal(t, map[string]any{"user2": "YWRtaW4=", "pass": "Zmlyc3Q="}, second["data"])
	assert.NotContains(t, second, "stringData", "server-side apply owns the stored keys")
}
