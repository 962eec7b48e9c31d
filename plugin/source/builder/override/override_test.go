package override

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func pod(images ...string) map[string]any {
	var containers []any
	for _, image := range images {
		containers = append(containers, map[string]any{"image": image})
	}
	return map[string]any{"kind": "Pod", "spec": map[string]any{"containers": containers}}
}

func TestImagesAreReplaced(t *testing.T) {
	digest := "@sha256:" + strings.Repeat("a", 64)
	for _, c := range []struct{ argument, old, want string }{
		{"web=other:2", "web:1", "other:2"},
		{"web:2", "web", "web:2"},
		{"web=*:2", "web:1" + digest, "web:2"},
		{"web=other", "web:1", "other:1"},
		{"web" + digest, "web:1", "web" + digest},
		{"web=web:2" + digest, "web:1", "web:2" + digest},
		{"a.test:5000/web:2", "a.test:5000/web:1", "a.test:5000/web:2"},
		{"web=a.test:5000/web", "web:1", "a.test:5000/web:1"},
		{"web:1", "web:1", "web:1"},
		{"web:2", "a.test/web:1", ""},
		{"web:2", "webhook:1", ""},
		{"a.test/web:2", "a-test/web:1", ""},
	} {
		images, err := ParseImages([]string{c.argument})
		require.NoError(t, err, c.argument)
		body := pod(c.old)
		got, matched, err := images.Apply(body)
		require.NoError(t, err)
		assert.Equal(t, pod(c.old), body, "the input stays")
		if c.want == "" {
			assert.Empty(t, matched, c)
			assert.Equal(t, body, got)
			continue
		}
		assert.Equal(t, images.Items(), matched, c)
		assert.Equal(t, pod(c.want), got, c)
	}
}

func TestTwoImagesCanBeSwapped(t *testing.T) {
	images, err := ParseImages([]string{"a=b", "b=a"})
	require.NoError(t, err)
	got, _, err := images.Apply(pod("a:1", "b:2"))
	require.NoError(t, err)
	assert.Equal(t, pod("b:1", "a:2"), got)
}

func TestOnlyImagesOfContainersAndVolumesChange(t *testing.T) {
	body := func(kind, image string) map[string]any {
		return map[string]any{"kind": kind, "image": "web:1", "large": json.Number("12345678901234567890123"), "deep": []any{map[string]any{
			"initContainers": []any{map[string]any{"image": image, "env": []any{map[string]any{"image": "web:1"}}}, map[string]any{}, nil},
			"volumes":        []any{map[string]any{"image": map[string]any{"reference": image}}},
		}}}
	}
	images, err := ParseImages([]string{"web:2"})
	require.NoError(t, err)
	for kind, want := range map[string]string{"Workflow": "web:2", "CustomResourceDefinition": "web:1"} {
		got, _, err := images.Apply(body(kind, "web:1"))
		require.NoError(t, err)
		assert.Equal(t, body(kind, want), got)
	}
}

func TestMistakesInImagesAreRefused(t *testing.T) {
	for arguments, want := range map[string]string{
		"web": "wanted NAME=", "web=": "wanted NAME=", "=web:1": "wanted NAME=", "web=web:": "wanted NAME=", "web:": "wanted NAME=",
		"web=web@": "wanted NAME=", "web=/web:1": "wanted NAME=", "web=a:1,b=c:2": "wanted NAME=", "web:1=web:2": "without a tag",
		"web=1.2.3": "looks like a tag", "web=3f9a1c2": "looks like a tag", "web=sha256:abc": "looks like a tag", "web:1 web:2": "given twice",
	} {
		_, err := ParseImages(strings.Fields(arguments))
		assert.ErrorContains(t, err, want, arguments)
	}
}

func TestValuesFollowHelm(t *testing.T) {
	v, err := ParseValues(Flags{Set: []string{`a.b=1,c\.d=x\,y`, "env[1].value=true", "text=1"}, SetString: []string{"text=2"}}, nil)
	require.NoError(t, err)
	assert.Equal(t, []Item{{FlagSet, "a.b", "1"}, {FlagSet, `c\.d`, "x,y"}, {FlagSet, "env[1].value", "true"}, {FlagSetString, "text", "2"}}, v.Items())
	assert.Equal(t, []string{"env"}, v.Keys[2].Path)

	base := map[string]any{"a": map[string]any{"kept": true}, "env": []any{"first"}}
	before := object.Copy(base)
	got, err := v.Apply(base)
	require.NoError(t, err)
	assert.Equal(t, map[string]any{
		"a": map[string]any{"kept": true, "b": int64(1)}, "c.d": "x,y", "env": []any{"first", map[string]any{"value": true}}, "text": "2",
	}, got)
	assert.Equal(t, before, base)
}

func TestErrorsQuoteNoValue(t *testing.T) {
	for _, arguments := range []string{"hunter2", "=hunter2", "a=x,hunter2", "a[x]=hunter2", "a=hunter2 a.b=hunter2"} {
		_, err := ParseValues(Flags{Set: strings.Fields(arguments)}, nil)
		require.Error(t, err, arguments)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}

func TestValuesWithSecretNamesAreSecrets(t *testing.T) {
	v, err := ParseValues(Flags{Set: []string{"auth.password=first,auth.user=admin,existingSecret=login,tokenTTL=60,tokens={second},url=db://me:third@host"}}, nil)
	require.NoError(t, err)
	assert.Equal(t, []string{"first", "second", "third"}, mask.FindNamed(v.Merged()))
}

func TestHashesNeedAKey(t *testing.T) {
	item := Item{FlagSet, "password", "first"}
	assert.Empty(t, item.Hash(nil))
	assert.NotEqual(t, item.Hash([]byte("a")), item.Hash([]byte("b")))
	assert.NotEqual(t, item.Hash([]byte("a")), Item{FlagSet, "password", "second"}.Hash([]byte("a")))
}
