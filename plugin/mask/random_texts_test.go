package mask

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const sampleToken = "q7Vd2KxP9mRt4ZbN6wYc3HjL8f"

func TestRandomTextsAreHiddenByTheirLook(t *testing.T) {
	for text, want := range map[string]string{
		"https://chat.example/hooks/" + sampleToken:            "https://chat.example/hooks/<hidden>",
		"https://chat.example/api/v1/" + sampleToken + "/in":   "https://chat.example/api/v1/<hidden>/in",
		"CREATE USER 'a' IDENTIFIED BY '" + sampleToken + "';": "CREATE USER 'a' IDENTIFIED BY '<hidden>';",
		"mysql -p" + sampleToken + " shop":                     "mysql -<hidden> shop",
		"key wJ4lrXUtn/K7MDqNG+bPxRfi9YzX2ApLk":                "key <hidden>",
		"Xk3$9vBq!2mQw#7zLr&4pWt":                              "<hidden>",
		"id=k9cw4jvm7zqt2xhb6nfl3dry":                          "id=<hidden>",
		"0f3a9c77d1e24b6a85c90d3f":                             "<hidden>",
	} {
		assert.Equal(t, want, Masker{}.HideRandomTexts(text))
		assert.Equal(t, text, Masker{Show: true}.HideRandomTexts(text))
	}
}

func TestNamesAndChecksumsStayVisible(t *testing.T) {
	for _, text := range []string{
		sampleToken[:minRandomBytes-1],
		"web@sha256:" + strings.Repeat("0f3a9c77", 8),
		"v1.2.3-4-g" + strings.Repeat("0f3a9c77", 5),
		"ETag_" + strings.Repeat("0F3A9C77", 4),
		"sha256-" + sampleToken + "/Zq+8x=",
		"ID-550E8400-e29b-41d4-A716-446655440000",
		"-----BEGIN CERTIFICATE-----\n" + sampleToken + "\n-----END CERTIFICATE-----",
		"LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSU" + sampleToken,
		"git.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5" + sampleToken,
		"applyset-" + sampleToken + sampleToken[:17] + "-v1",
		"k8s-app-v1beta1-x86-64-gp3-2xlarge-7d9f8b6c5d-x2x4k",
		"AmazonEC2ContainerRegistryReadOnly",
		"requiredDuringSchedulingIgnoredDuringExecution",
		"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256:ECDHE-RSA-AES128-GCM-SHA256",
		"-XX:+UseG1GC -XX:MaxRAMPercentage=75 -XX:+ExitOnOutOfMemoryError",
		"%Y-%m-%dT%H:%M:%S.%LZ 2027-01-09T10:11:12.131415161Z",
		"12345678901234567890123",
		strings.Repeat("x", 30),
	} {
		assert.Equal(t, text, Masker{}.HideRandomTexts(text))
	}
}

// TestPropertyRandomTokensAreFound states the share of misses for each alphabet. No look tells every token from a name.
func TestPropertyRandomTokensAreFound(t *testing.T) {
	const (
		lower  = "abcdefghijklmnopqrstuvwxyz"
		upper  = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
		digits = "0123456789"
		tries  = 5000
	)
	random := rand.New(rand.NewPCG(1, 2))
	for name, c := range map[string]struct {
		alphabet          string
		length, maxMissed int
	}{
		"shortest":     {lower + upper + digits, 20, 5},
		"usual":        {lower + upper + digits, 32, 0},
		"base64":       {lower + upper + digits + "+/", 40, 5},
		"base64url":    {lower + upper + digits + "-_", 24, 50},
		"base32":       {upper + "234567", 32, 5},
		"lower digits": {lower + digits, 24, 25},
		"lower":        {lower, 32, 100},
	} {
		missed := 0
		for range tries {
			token := make([]byte, c.length)
			for i := range token {
				token[i] = c.alphabet[random.IntN(len(c.alphabet))]
			}
			if strings.Contains(Masker{}.HideRandomTexts("login "+string(token)+" now"), string(token)) {
				missed++
			}
		}
		assert.LessOrEqual(t, missed, c.maxMissed, name)
	}
}

func TestRandomTextsOfObjectsChangeNoHash(t *testing.T) {
	const name = "k9cw4jvm7zqt2xhb6nfl3dry"
	version := func(token string) map[string]any {
		return decode(t, `{"apiVersion": "v1", "kind": "ConfigMap",
			"metadata": {"name": "`+name+`", "annotations": {"checksum/files": "`+sampleToken+`"}},
			"data": {"self": "`+name+`", "same": "`+sampleToken+`", "url": "https://chat.example/`+token+`"}}`)
	}
	before := version(sampleToken)
	b, a := Masker{}.Pair(before, version("M3hXt8BfQ5zKw2RvJ7nDc9PgY4"))
	assert.Equal(t, before["metadata"], b["metadata"])
	assert.Equal(t, map[string]any{"self": name, "same": "<-- value not shown (#1)", "url": "https://chat.example/<value not shown (#2)>"}, b["data"])
	assert.Equal(t, map[string]any{"self": name, "same": "<-- value not shown (#1)", "url": "https://chat.example/<value not shown (#3)>"}, a["data"])
	assert.NotContains(t, Masker{}.ScrubAnswer(`data.same: Invalid value: "`+sampleToken+`"`, before), sampleToken)

	assert.Equal(t, before, Masker{}.WithoutRandomTexts().One(before))
	keyed, err := Hasher{}.Keyed(before)
	require.NoError(t, err)
	assert.True(t, object.Equal(before, keyed))
}

func FuzzRandomTexts(f *testing.F) {
	f.Add("https://chat.example/api/" + sampleToken + "/-+é")
	f.Fuzz(func(t *testing.T, text string) {
		end := 0
		for _, s := range findRandomTexts(text) {
			require.True(t, end <= s.from && s.from < s.to && s.to <= len(text), "%+v", s)
			end = s.to
		}
	})
}
