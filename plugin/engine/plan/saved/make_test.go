package saved

import (
	"encoding/base64"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestNoSecretIsInTheFile(t *testing.T) {
	const password = "correct horse battery"
	p := planned(t, []string{settings, login}, []string{slow})
	f := made(t, p, NewKey([]byte("0123456789abcdef")))
	data, err := json.Marshal(f)
	require.NoError(t, err)
	for _, text := range []string{password, base64.StdEncoding.EncodeToString([]byte(password)), "0123456789abcdef"} {
		assert.NotContains(t, string(data), text)
	}
	assert.Contains(t, string(data), "value not shown")
}

// --show-secrets only affects the terminal. The file is always masked.
func TestShowSecretsDoesNotReachTheFile(t *testing.T) {
	masker := mask.New(nil)
	masker.Show = true
	f, err := Make(plan.NewReview(planned(t, []string{login}, nil)), Digester{Key: []byte("k"), Masker: masker}, about())
	require.NoError(t, err)
	data, err := json.Marshal(f)
	require.NoError(t, err)
	assert.NotContains(t, string(data), "horse")
}

func TestWithoutAKeySecretsCannotBeSaved(t *testing.T) {
	for name, text := range map[string]string{
		"a Secret":       login,
		"a Secret's key": "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, data: {}}",
		"a password":     "{apiVersion: v1, kind: ConfigMap, metadata: {name: s, namespace: x}, data: {DB_PASSWORD: correct-horse}}",
		"a copy of the last apply": `{apiVersion: v1, kind: ConfigMap, metadata: {name: s, namespace: x,
			annotations: {kubectl.kubernetes.io/last-applied-configuration: "{}"}}}`,
		"an object that declares itself sensitive": "{apiVersion: v1, kind: ConfigMap, metadata: {name: s, namespace: x, annotations: {werf.io/sensitive: \"true\"}}, data: {a: b}}",
	} {
		_, err := Make(plan.NewReview(planned(t, []string{settings, text}, nil)), Digester{Masker: mask.New(nil)}, about())
		require.ErrorIs(t, err, ErrNoKey, name)
		assert.Contains(t, err.Error(), "x/s", name)
	}
	f := made(t, planned(t, []string{settings}, nil), nil)
	assert.Len(t, f.Objects[0].Input, 64)
}

// A key is also necessary if only the live object is secret, since the file has a digest of it.
func TestWithoutAKeyLiveSecretsCannotBeSaved(t *testing.T) {
	_, err := Make(plan.NewReview(planned(t, []string{settings}, []string{settings, login})), Digester{Masker: mask.New(nil)}, about())
	require.ErrorIs(t, err, ErrNoKey)
}

func TestDigestsOfSecretsDependOnTheKey(t *testing.T) {
	p := planned(t, []string{login}, nil)
	one, two := made(t, p, NewKey([]byte("one"))), made(t, p, NewKey([]byte("two")))
	assert.NotEqual(t, one.Objects[0].Input, two.Objects[0].Input)
	assert.NotEqual(t, one.Objects[0].Intent, two.Objects[0].Intent)
	assert.Equal(t, one.Objects, made(t, p, NewKey([]byte("one"))).Objects)
}

// The digest also covers removed fields that aren't in the files. Other changes keep their digest,
// so that the plans of 379a99b1 can be applied.
func TestDigestCoversRemovedObstacles(t *testing.T) {
	p := planned(t, []string{settings}, []string{slow})
	p.Objects[0].Request.Patch = &plan.Patch{TakesOver: true}
	before := made(t, p, nil)
	assert.Equal(t, "13519a79d46f46989f97a376688ce5f506bb85bce3fd200bee5c603b00546c01", before.Objects[0].Intent)
	assert.Equal(t, "e48a4b185999853e663d4ac3144b08ce8ed11bf7c711a25951ec7161370fc5c2", before.Objects[0].Input)
	assert.Equal(t, "91f72aab27e19ed31dc9f6ba2956cc2ec09d867512c487cf3c2cd8cd556d6191", before.Objects[0].Seen)
	p.Objects[0].Request.Patch.Removed = []string{".data.other"}
	assert.Equal(t, []string{"ConfigMap x/a: the request differs from the saved plan"}, Changes(before, made(t, p, nil)))
}

func TestGeneratedValuesNeedAKeyOnlyIfTheirSampleIsSecret(t *testing.T) {
	save := func(text string, isSecret bool) (*File, error) {
		p := planned(t, []string{text}, nil)
		p.Objects[0].Desired.Generated = &object.Generated{
			Paths: [][]any{{"data", "mode"}}, Sample: load(t, other)[0].Body, Inputs: text, IsSampleSecret: isSecret,
		}
		return Make(plan.NewReview(p), Digester{Masker: mask.New(nil)}, about())
	}
	was, err := save(settings, false)
	require.NoError(t, err)
	now, err := save(slow, false)
	require.NoError(t, err)
	assert.Empty(t, Changes(was, now), "the hash of the values must not be in a digest without a key")
	_, err = save(settings, true)
	require.ErrorIs(t, err, ErrNoKey)
}
