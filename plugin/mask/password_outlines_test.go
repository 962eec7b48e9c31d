package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

var testHasher = Hasher{Key: []byte("key")}

func hashForRecord(t *testing.T, body map[string]any) (map[string]any, Outlines) {
	t.Helper()
	keyed, err := testHasher.Keyed(body)
	require.NoError(t, err)
	return keyed, testHasher.Outlines(body)
}

func TestARecordHasNoPassword(t *testing.T) {
	h := testHasher
	body := newConfigMap(map[string]any{
		"PASSWORD": "hunter", "URL": "db://ann:hunter@a", "file": "a: 1\npassword: hunter\n", "pem": "a: 1\n" + testKey,
		"quote": "a: <hidden>\npassword: hunter\n",
	})
	hunter := []string{h.hashDigits([]byte("hunter"))}
	want := Outlines{
		{Path: object.Path{"data", "PASSWORD"}, Text: Hidden},
		{Path: object.Path{"data", "URL"}, Text: "db://ann:<hidden>@a", Hashes: hunter},
		{Path: object.Path{"data", "file"}, Text: "a: 1\npassword: <hidden>\n", Hashes: hunter},
		{Path: object.Path{"data", "pem"}, Text: "a: 1\n<hidden>", Hashes: []string{h.hashDigits([]byte(testKey))}},
		{Path: object.Path{"data", "quote"}, Text: Hidden},
	}
	keyed, outlines := hashForRecord(t, body)
	assert.Equal(t, want, outlines)
	assert.NotContains(t, written(t, keyed), "hunter")
	assert.Equal(t, want.Paths(), h.Hidden(body))
	assert.Empty(t, h.WithoutPasswords().Hidden(body))

	h.Secrets = NewSecrets("db://ann")
	assert.NotContains(t, h.Outlines(body), want[1], "an outline would show the value of a secret source")
}

func TestALivePasswordFillsAnOutlineUnderAnyName(t *testing.T) {
	body := newConfigMap(map[string]any{"PASSWORD": "hunter", "file": "password: hunter\ntoken: Kq7vXw2LpR9s\n"})
	keyed, outlines := hashForRecord(t, body)
	moved := testHasher.FindPasswords(newConfigMap(map[string]any{"URL": "db://bob:hunter@b"}), newSecret("a", map[string]any{"b": "Kq7vXw2LpR9s"}))
	assert.Equal(t, body, testHasher.Fill(keyed, outlines, moved))
	assert.Equal(t, keyed, testHasher.Fill(keyed, outlines, testHasher.FindPasswords(newConfigMap(map[string]any{"URL": "db://ann:other@a"}))))

	outlines[1].Text = "password: <hidden>\nforged: <hidden>\n"
	assert.True(t, IsKeyed(outlines[1].Path.In(testHasher.Fill(keyed, outlines, moved))), "the hash of the field guards the outline")
}

func TestAnOutlineWithoutHashesIsFilledByTrial(t *testing.T) {
	body := newConfigMap(map[string]any{"URL": "db://ann:hunter@a"})
	keyed, outlines := hashForRecord(t, body)
	outlines[0].Hashes = nil
	assert.Equal(t, body, testHasher.Fill(keyed, outlines, testHasher.FindPasswords(newConfigMap(map[string]any{"PASSWORD": "hunter"}))))
	assert.Equal(t, listHashes(keyed), outlines.ListHashes(keyed))
}

func TestALostPasswordTakesTheOnlyOneOfItsName(t *testing.T) {
	keyed, outlines := hashForRecord(t, newConfigMap(map[string]any{"file": "level: 1\npassword: first\n"}))
	for live, want := range map[string]any{
		"level: 2\npassword: second\n":                  "level: 1\npassword: second\n",
		"level: 2\ntoken: second\n":                     object.Field(keyed, "data", "file"),
		"level: 2\npassword: second\npassword: third\n": object.Field(keyed, "data", "file"),
	} {
		filled := outlines.FillByName(keyed, []map[string]any{newConfigMap(map[string]any{"file": live})})
		assert.Equal(t, want, object.Field(filled, "data", "file"), live)
	}
}

func TestUnfoldedFilesShowWhichPasswordHasChanged(t *testing.T) {
	unfold := func(file string) map[string]any {
		keyed, outlines := hashForRecord(t, newConfigMap(map[string]any{"file": file}))
		return outlines.Unfold(keyed)
	}
	before, after := Masker{}.Pair(unfold("a: 1\npassword: same\nurl: db://ann:old@a"), unfold("a: 2\npassword: same\nurl: db://ann:new@a"))
	assert.Equal(t, "a: 1\npassword: <value not shown (#1)>\nurl: db://ann:<value not shown (#2)>@a", object.Field(before, "data", "file"))
	assert.Equal(t, "a: 2\npassword: <value not shown (#1)>\nurl: db://ann:<value not shown (#3)>@a", object.Field(after, "data", "file"))
}

func TestAStoredBodyGetsTheHashesOfADesiredOne(t *testing.T) {
	body := newConfigMap(map[string]any{"PASSWORD": "first", "file": "a: 1\npassword: second\n"})
	earlier := Hasher{Key: testHasher.Key, Hide: func(map[string]any) []Rule { return []Rule{{Paths: []object.Path{{"data", "PASSWORD"}}}} }}.WithoutPasswords()
	stored, err := earlier.Keyed(body)
	require.NoError(t, err)
	earlierHash, err := earlier.Content(body)
	require.NoError(t, err)
	assert.True(t, testHasher.MatchesAt(body, earlierHash, earlier.Hidden(body)))

	want, _ := hashForRecord(t, body)
	keyed, added, values := testHasher.HidePlain(stored)
	assert.Equal(t, want, keyed)
	assert.Equal(t, object.Field(body, "data", "file"), object.Field(testHasher.Fill(keyed, added, values.AsPasswords()), "data", "file"))
	hash, err := HashStored(keyed)
	require.NoError(t, err)
	same, err := testHasher.Matches(body, hash)
	require.NoError(t, err)
	assert.True(t, same)

	_, added, _ = testHasher.HidePlain(keyed)
	assert.Empty(t, added)
}
