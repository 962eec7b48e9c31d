package helm

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func stored(kind, data string) map[string]any {
	return map[string]any{"kind": kind, "data": map[string]any{"release": data}}
}

func TestARevisionReadsBackFromASecretAndAConfigMap(t *testing.T) {
	release := map[string]any{"name": "web", "version": json.Number("9007199254740993")}
	inSecret, err := Encode(release)
	require.NoError(t, err)
	inConfigMap, err := base64.StdEncoding.DecodeString(inSecret)
	require.NoError(t, err)
	for kind, data := range map[string]string{"Secret": inSecret, "ConfigMap": string(inConfigMap)} {
		var got map[string]any
		require.NoError(t, Decode(stored(kind, data), &got, MaxReleaseBytes), kind)
		assert.Equal(t, release, got)
	}
}

func TestErrorsAboutARevisionQuoteNothing(t *testing.T) {
	huge, err := Encode(map[string]any{"manifest": strings.Repeat("a", 2<<20)})
	require.NoError(t, err)
	for want, body := range map[string]map[string]any{
		"wanted a Helm release, found invalid base64": stored("Secret", "hunter2!"),
		"wanted a Helm release, found other content":  stored("ConfigMap", base64.StdEncoding.EncodeToString([]byte("hunter2"))),
		"the release is larger than 1 MiB":            stored("Secret", huge),
	} {
		assert.EqualError(t, Decode(body, &map[string]any{}, 1<<20), want)
	}
}

func TestAnUnreadableDocumentDoesntHideTheOthers(t *testing.T) {
	objects, unread := ReadManifest("a text\n---\n{apiVersion: v1, kind: A, metadata: {name: a, name: b}}\n", "the manifest")
	require.Len(t, objects, 1)
	assert.Equal(t, "b", objects[0].Name())
	assert.Equal(t, "the manifest, document 1 isn't an object; ", unread)
}
