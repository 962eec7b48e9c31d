package mask

import (
	"encoding/base64"
	"encoding/json"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// FuzzMask puts random secrets into every place that is masked. Masked copies and
// scrubbed server errors must not contain 4 consecutive bytes of a secret, raw or as
// base64. Other scrubbed texts must not contain a whole secret.
func FuzzMask(f *testing.F) {
	for seed := range uint64(100) {
		f.Add(seed, uint8(seed))
	}
	f.Fuzz(func(t *testing.T, seed uint64, shape uint8) {
		g := secretGenerator{random: rand.New(rand.NewPCG(seed, 1))}
		before, after := g.object(int(shape)), g.object(int(shape))
		b, a := Masker{}.Pair(before, after)
		requireNoRun(t, encoded(t, b)+encoded(t, a), g.secrets)

		whole, err := json.Marshal(before)
		require.NoError(t, err)
		for _, text := range g.errorTexts(string(whole)) {
			requireNoRun(t, ScrubAnswer(text, before, after), g.secrets)
			requireNoSecret(t, Scrub(text, before, after), g.secrets)
		}
		if h := (Hasher{Key: make([]byte, 32)}); object.GVKOf(before).GroupKind().String() == "Secret" {
			keyed, err := h.Keyed(before)
			require.NoError(t, err)
			requireNoRun(t, encoded(t, keyed), g.secrets)
		}
	})
}

// ours matches the texts that replace secrets. Their hexadecimal digits may contain
// four bytes of a secret by chance.
var ours = regexp.MustCompile(`hmac:[0-9a-f]{64}|<-- value not shown \(#\d+\)|<hidden>`)

func requireNoRun(t *testing.T, text string, secrets []string) {
	t.Helper()
	text = ours.ReplaceAllString(text, " ")
	for _, secret := range secrets {
		for _, form := range []string{secret, strings.TrimRight(base64.StdEncoding.EncodeToString([]byte(secret)), "=")} {
			for i := 0; i+4 <= len(form); i++ {
				if strings.Contains(text, form[i:i+4]) {
					t.Fatalf("%q of the secret %q is in:\n%s", form[i:i+4], secret, text)
				}
			}
		}
	}
}

// requireNoSecret searches for whole secrets.
func requireNoSecret(t *testing.T, text string, secrets []string) {
	t.Helper()
	for _, secret := range secrets {
		asJSON, err := json.Marshal(secret)
		require.NoError(t, err)
		for _, form := range []string{secret, string(asJSON[1 : len(asJSON)-1]), base64.RawStdEncoding.EncodeToString([]byte(secret))} {
			if strings.Contains(text, form) {
				t.Fatalf("%q of the secret %q is in:\n%s", form, secret, text)
			}
		}
	}
}

// secretGenerator creates objects with many secrets and records the secrets.
type secretGenerator struct {
	random  *rand.Rand
	secrets []string
}

// secret returns a text of characters that neither marks nor server messages contain in
// this order. Every match is therefore a leak.
func (g *secretGenerator) secret() string {
	const letters = "QZXJ#7984ÄÖ\"\\\n<%"
	runes := []rune(letters)
	var out strings.Builder
	for range 4 + g.random.IntN(20) {
		out.WriteRune(runes[g.random.IntN(len(runes))])
	}
	g.secrets = append(g.secrets, out.String())
	return out.String()
}

func (g *secretGenerator) base64() string {
	text := base64.StdEncoding.EncodeToString([]byte(g.secret()))
	if g.random.IntN(3) == 0 {
		return text[:len(text)/2] + "\n" + text[len(text)/2:]
	}
	return text
}

// value returns a secret in a random structure, which may be invalid for its field.
func (g *secretGenerator) value() any {
	switch g.random.IntN(8) {
	case 0:
		return map[string]any{"inner": g.secret()}
	case 1:
		return []any{g.secret(), map[string]any{"inner": g.base64()}}
	case 2:
		return g.base64()
	default:
		return g.secret()
	}
}

func (g *secretGenerator) values() any {
	if g.random.IntN(6) == 0 {
		return g.value()
	}
	return map[string]any{"one": g.value(), "two": g.value()}
}

func (g *secretGenerator) plainSecret() map[string]any {
	body := map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": "Opaque",
		"metadata":   map[string]any{"name": "x", "namespace": "default"},
		"stringData": g.values(),
		"data":       g.values(),
	}
	if data, ok := body["data"].(map[string]any); ok {
		data["coded"] = g.base64()
	}
	return body
}

// object returns an object with secrets in one of several structures.
func (g *secretGenerator) object(shape int) map[string]any {
	if shape%10 == 7 {
		annotations := map[string]any{"werf.io/sensitive-paths": "$.spec.users[*].password"}
		return map[string]any{
			"apiVersion": "x.io/v1", "kind": "App", "metadata": map[string]any{"annotations": annotations},
			"spec": map[string]any{"users": []any{map[string]any{"password": g.value()}}},
		}
	}
	secret := g.plainSecret()
	switch shape % 10 {
	case 0:
		return secret
	case 1:
		return map[string]any{"apiVersion": "v1", "kind": "List", "items": []any{secret, g.plainSecret()}}
	case 2:
		delete(secret, "kind")
		return map[string]any{"apiVersion": "v1", "kind": "SecretList", "items": []any{secret}}
	case 3:
		former, _ := json.Marshal(secret)
		annotations := map[string]any{"kubectl.kubernetes.io/last-applied-configuration": string(former), "kapp.k14s.io/original": string(former)}
		return map[string]any{"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "x", "annotations": annotations}}
	case 4:
		secret["stringdata"] = g.values()
		secret["Data"] = g.values()
		return secret
	case 5:
		delete(secret, "kind")
		return secret
	case 6:
		return map[string]any{"apiVersion": "x.io/v1", "kind": "Work", "spec": map[string]any{"manifests": []any{secret}}}
	case 8:
		return map[string]any{"apiVersion": "v1", "kind": "List", "items": []any{map[string]any{"apiVersion": "v1", "kind": "List", "items": []any{secret}}}}
	default:
		secret["kind"] = "secret"
		return secret
	}
}

// errorTexts returns typical server errors that quote a secret.
func (g *secretGenerator) errorTexts(whole string) []string {
	from := g.random.IntN(len(whole))
	to := from + g.random.IntN(len(whole)-from)
	texts := []string{
		`Secret "x" is invalid: ` + whole,
		`error found in #10 byte of ...|` + whole[from:to] + `|...`,
	}
	secret := g.secrets[g.random.IntN(len(g.secrets))]
	texts = append(
		texts,
		`Invalid value: "`+secret+`": must be valid`,
		"illegal base64 data: "+base64.StdEncoding.EncodeToString([]byte(secret)),
	)
	return texts
}
