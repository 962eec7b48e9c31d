package mask

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// annotatedSecret returns a Secret with one annotation.
func annotatedSecret(text string) map[string]any {
	return map[string]any{
		"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{"p": "S3cretMARK77"},
		"metadata": map[string]any{"name": "z", "namespace": "team-a", "annotations": map[string]any{"example.com/any": text}},
	}
}

func TestAnnotationsOfASecret(t *testing.T) {
	const former = `{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "z"}, "stringData": {"p": "0ldV4lue"}}`
	for name, c := range map[string]struct {
		text   string
		hidden bool
	}{
		"a former object":                  {former, true},
		"a former object in YAML":          {"kind: Secret\nstringData:\n  p: 0ldV4lue\n", true},
		"a former object in base64":        {coded(former), true},
		"a former object, compressed":      {zipped(t, former), true},
		"a former object, deflated":        {deflated(t, former), true},
		"a former object in an archive":    {archived(t, former), true},
		"a list of former objects":         {"[" + former + "]", true},
		"broken JSON":                      {former[:40], true},
		"former values":                    {`{"p": "0ldV4lue"}`, true},
		"former values as variables":       {"P=0ldV4lue\nQ=b\n", true},
		"a former value in base64":         {coded("a former value"), true},
		"a value":                          {"S3cretMARK77", true},
		"a value in a text":                {"it was S3cretMARK77 once", true},
		"a value in base64":                {coded("S3cretMARK77"), true},
		"a value in an unknown encoding":   {"vault:v1:8SDd3WHDOjf7mq69CyCqYjBXAiQQAVZRkFM13ok481zoCmHnSeDX9vyf7w==", true},
		"a word":                           {"team-a", false},
		"a sentence":                       {"Rotated every month: ask the team.", false},
		"a boolean":                        {"true", false},
		"a time":                           {"2024-01-31T12:00:00Z", false},
		"a list of words":                  {"team-a,team-b", false},
		"an address":                       {"https://wiki.example.com/secrets/rotation", false},
		"a uid":                            {"123e4567-e89b-12d3-a456-426614174000", false},
		"a checksum":                       {strings.Repeat("0123456789abcdef", 4), false},
		"a tracking id of Argo CD":         {"shop:/Secret:team-a/login", false},
		"the name of the object":           {"z", false},
		"the name of a certificate issuer": {"letsencrypt-production", false},
	} {
		t.Run(name, func(t *testing.T) {
			body := annotatedSecret(c.text)
			shown := object.Field(Masker{}.One(body), "metadata", "annotations", "example.com/any")
			assert.Equal(t, c.hidden, IsMark(shown), shown)
			assert.True(t, c.hidden || shown == c.text)

			h := Hasher{Key: []byte("key")}
			keyed, err := h.Keyed(body)
			require.NoError(t, err)
			assert.Equal(t, c.hidden, IsKeyed(object.Field(keyed, "metadata", "annotations", "example.com/any")), "the record hides the same value")
			before, err := Hasher{Key: h.Key, onlyRules: true}.Content(body)
			require.NoError(t, err)
			same, err := h.Matches(body, before)
			require.NoError(t, err)
			assert.True(t, same, "an older record with the visible value still matches")
		})
	}
}

func TestLabelsOfASecretShowNoValue(t *testing.T) {
	body := annotatedSecret("x")
	metadata, _ := body["metadata"].(map[string]any)
	metadata["labels"] = map[string]any{"app": "z", "rotation": "S3cretMARK77"}
	labels := object.Field(Masker{}.One(body), "metadata", "labels")
	assert.Equal(t, "z", object.Field(labels, "app"))
	assert.True(t, IsMark(object.Field(labels, "rotation")))
}

func TestAnnotationsOfOtherKinds(t *testing.T) {
	body := decode(t, `{"apiVersion": "v1", "kind": "ConfigMap", "data": {"word": "hunter2222"},
		"metadata": {"name": "a", "annotations": {"former": "{\"data\": {\"word\": \"0ldV4lue\"}}"}}}`)
	assert.True(t, object.Equal(body, Masker{}.One(body)), "nothing is masked")
	mask := Masker{}
	mask.rules = append(mask.rules, Rule{Kind: "ConfigMap", Paths: []object.Path{{"data", "word"}}})
	assert.NotContains(t, encoded(t, mask.One(body)), "0ldV4lue")
}
