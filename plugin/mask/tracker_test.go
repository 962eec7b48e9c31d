package mask

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func decodeValues(t *testing.T, text string) map[string]any {
	t.Helper()
	values, err := yamlio.DecodeMap([]byte(text), "values", yamlio.Data)
	require.NoError(t, err)
	return values
}

func TestNamedValuesAreHiddenAndSettingsStay(t *testing.T) {
	for text, isHidden := range map[string]bool{
		"{adminPassword: shop}":                       true,
		"{DB_PASSWORD: shop}":                         true,
		"{secretKey: sesame}":                         true,
		"{headers: {Authorization: Bearer sesame}}":   true,
		"{passwordHash: 'admin:$2y$05$sesame'}":       true,
		"{authHeader: Basic YWRtaW46UzNjcjN0}":        true,
		"{secrets: {ghost: sesame}}":                  true,
		"{authorizationMode: webhook}":                false,
		"{tokens: [sesame]}":                          true,
		"{passwords: {admin: sesame}}":                true,
		"{env: [{name: API_TOKEN, value: sesame}]}":   true,
		"{tls: {key: sesame}}":                        true,
		"{sessionKey: 0f3a9c77d1e2}":                  true,
		"{auth: {salt: 0f3a9c77d1e2}}":                true,
		"{url: 'db://shop:sesame@host'}":              true,
		"{password: ''}":                              false,
		"{passwordLength: 16, auth: {enabled: true}}": false,
		"{authMode: oidc, auth: {user: shop}}":        false,
		"{tokenURL: 'https://dex:5556/token'}":        false,
		"{secretName: login, existingSecret: login}":  false,
		"{topologyKey: kubernetes.io/hostname}":       false,
		"{secretNamespace: team-42fe-shop}":           false,
		"{secretChecksum: 0f3a9c77d1e2}":              false,
	} {
		values := decodeValues(t, text)
		assert.Equal(t, isHidden, !object.Equal(values, HideNamed(values)), text)
	}
}

func TestTrackerFindsTheValuesThatReachASecret(t *testing.T) {
	values := decodeValues(t, `{cookie: c00kie-one, coded: c2FsdC1hbmQtcGVwcGVy, part: "a&b=c/d+e1", user: shop, port: "5432",
		level: debug, peer: node-seven, setting: given-by-user, password: shop}`)
	rendered := []map[string]any{
		decodeValues(t, `{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {a: c2FsdC1hbmQtcGVwcGVy}, stringData: {
			b: c00kie-one, c: "db://shop@host:5432/?x=a%26b%3Dc%2Fd%2Be1&log=debug", d: shop, e: given-by-user}}`),
		decodeValues(t, `{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{image: r/shop/web, args: [node-seven]}]}}`),
	}
	tracker := NewTracker()
	tracker.NoteNames(rendered)
	tracker.NoteSecrets(rendered, values, func(keys []string, _ string) bool { return keys[0] != "setting" })
	tracker.NoteValues(decodeValues(t, "{cookie: c00kie-two}"))

	masker := tracker.AddTo(Masker{})
	for _, secret := range []string{"c00kie-one", "c00kie-two", "salt-and-pepper", "a&b=c/d+e1"} {
		assert.Equal(t, Hidden, masker.Scrub(secret))
	}
	const ordinary = "shop r/shop/web 5432 debug node-seven given-by-user"
	assert.Equal(t, ordinary, masker.Scrub(ordinary))
}

func TestTrackerDropsTheOldestSecretsFirst(t *testing.T) {
	tracker := NewTracker()
	newToken := func(i int) string { return fmt.Sprintf("token-%04d-%s", i, strings.Repeat("x", 1000)) }
	for i := range 100 {
		tracker.NoteValues(map[string]any{"password": "open-sesame", "token": newToken(i)})
	}
	secrets := tracker.AddTo(Masker{}).Secrets()
	assert.True(t, secrets.In("open-sesame"))
	assert.True(t, secrets.In(newToken(90)))
	assert.False(t, secrets.In(newToken(0)))
}

func TestTrackerRemembersLookups(t *testing.T) {
	tracker := NewTracker()
	tracker.NoteLookups([]string{"before-rotation"})
	tracker.NoteLookups([]string{"after-rotation"})
	tracker.NoteValues(map[string]any{"password": strings.Repeat("x", maxEarlierBytes)})
	assert.Equal(t, "<hidden>, <hidden>", tracker.AddTo(Masker{}).Scrub("before-rotation, after-rotation"))
}
