package yamlio

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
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
		"Y01/dup-key.yaml":  `Y01/dup-key.yaml:17: spec.template.spec.containers[0]: key "env" is defined twice, first on line 15`,
		"I05/generate.yaml": `I05/generate.yaml:8: Job: metadata.generateName: an object with generateName can't be applied or tracked, because each run would create another one; set metadata.name`,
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
				assert.True(t, object.Equal(object.Normalise(object.DropNulls(x, nil)), object.Normalise(object.DropNulls(y, nil))))
				hashX, err := object.Hash(object.Normalise(object.DropNulls(x, nil)))
				require.NoError(t, err)
				hashY, err := object.Hash(object.Normalise(object.DropNulls(y, nil)))
				require.NoError(t, err)
				assert.Equal(t, hashX, hashY)
			}
		})
	}
}

func TestWindowsLineEndsInsideText(t *testing.T) {
	set := loadCase(t, "Y03/crlf-bom.yaml")
	assert.Equal(t, "one\ntwo\n", object.Field(set.Objects[0].Body, "data", "text"))
}

func TestMergeKeys(t *testing.T) {
	set := loadCase(t, "Y05/anchors.yaml")
	containers := object.Field(set.Objects[0].Body, "spec", "template", "spec", "containers")
	assert.Equal(t, []any{
		map[string]any{"name": "one", "image": "registry.example/demo:1", "env": []any{
			map[string]any{"name": "MODE", "value": "a"}, map[string]any{"name": "EXTRA", "value": "x"},
		}},
		map[string]any{"name": "two", "image": "registry.example/demo:1", "env": []any{
			map[string]any{"name": "MODE", "value": "b"},
		}},
	}, containers)

	written, err := Encode(set.Objects[0].Body)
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
	assert.False(t, object.Equal(a.Body, b.Body))

	hashA, err := object.Hash(a.Body)
	require.NoError(t, err)
	hashB, err := object.Hash(b.Body)
	require.NoError(t, err)
	assert.NotEqual(t, hashA, hashB, "the hashes differ, since the last digits do")

	sent, err := object.EncodeJSON(b.Body)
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
	assert.Len(t, object.Field(set.Objects[0].Body, "data", "json"), 300000)

	written, err := Encode(set.Objects[0].Body)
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
	blob := object.Field(object.Normalise(set.Objects[0].Body), "binaryData", "blob").(string)
	raw, ok := object.DecodeBase64(blob)
	require.True(t, ok)
	assert.Equal(t, []byte{0xff, 0xfe, 0x00, 0x01}, raw[:4])
	assert.NotContains(t, blob, "\n")
	assert.Contains(t, object.Field(set.Objects[0].Body, "binaryData", "blob"), "\n", "the sent value keeps its line breaks")
}

func TestRenamedKeyInStringData(t *testing.T) {
	first := object.FoldStringData(loadCase(t, "S03/1-rename.yaml").Objects[0].Body)
	second := object.FoldStringData(loadCase(t, "S03/2-rename.yaml").Objects[0].Body)
	assert.Equal(t, map[string]any{"user": "YWRtaW4=", "pass": "Zmlyc3Q="}, first["data"])
	assert.Equal(t, map[string]any{"user2": "YWRtaW4=", "pass": "Zmlyc3Q="}, second["data"])
	assert.NotContains(t, second, "stringData", "server-side apply owns the stored keys")
}

func TestObjectIdentityIgnoresTheVersion(t *testing.T) {
	set := loadCase(t, "I01/two-versions.yaml")
	assert.Equal(t, set.Objects[0].Ref(), set.Objects[1].Ref())
	assert.NotEqual(t, set.Objects[0].GVK(), set.Objects[1].GVK())
}

func TestErrorIsBounded(t *testing.T) {
	e := &Error{}
	for i := range 25 {
		e.Findings = append(e.Findings, Finding{File: "f", Line: i + 1, Key: "a.b", Text: "odd"})
	}
	assert.True(t, strings.HasSuffix(e.Error(), "f:19: a.b: odd\nf:20: a.b: odd\nand 5 more"), e.Error())
}
