package mask

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const testKey = "-----BEGIN EC PRIVATE KEY-----\nTm90QUtleUJ1dEFUZXN0T2ZUaGVNYXNrZXJUaGF0SXNMb25nRW5vdWdoMDEyMzQ1\nVGhlRW5k\n-----END EC PRIVATE KEY-----"

func newPod(container map[string]any) map[string]any {
	container["name"] = "main"
	return map[string]any{
		"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"name": "web"},
		"spec": map[string]any{"containers": []any{container}},
	}
}

func newVariable(name, value string) map[string]any {
	return map[string]any{"name": name, "value": value}
}

func newConfigMap(data map[string]any) map[string]any {
	return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "settings"}, "data": data}
}

func newSecret(name string, data map[string]any) map[string]any {
	return map[string]any{"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name}, "stringData": data}
}

func TestANameHidesItsValueInEachPlace(t *testing.T) {
	manifest := FindInManifest([]map[string]any{newSecret("db-login", nil), newSecret("postgres", nil)})
	for _, test := range []struct {
		name, value string
		isHidden    bool
	}{
		{"DB_PASSWORD", "Fi1ePw81kdJ3x", true},
		{"DB_PASSWORD", "postgres", true},
		{"DB_PWD", "hunter", true},
		{"DB_PASSWORD", "820431", true},
		{"DB_PASSWORD", "$2a$10$abcdefgh", true},
		{"DB_PASSWORD", "Xk3(9aB)q", true},
		{"JWT_SECRET", "my-own-words", true},
		{"STRIPE_KEY", "sk_test_0a1b2c3d4e", true},
		{"API_TOKEN", "/9xQk2LpR7sVw+Zt0aB=", true},
		{"VERCEL_BYPASS", "Xk3pQ9zL7wq2", true},
		{"PROXY_BYPASS", "db-7f9c8d6b5.example.com", false},
		{"AUTH_HEADER", "X-Auth-Token", false},
		{"MAX_TOKENS", "4096", false},
		{"TOKEN", "30s", false},
		{"AUTH_MODE", "oidc-strict", false},
		{"AUTH_FLOW", "ClientCredentialsFlow", false},
		{"SORT_KEY", "name", false},
		{"TOPOLOGY_KEY", "topology.k8s.io/zone", false},
		{"ALLOW_EMPTY_PASSWORD", "yes", false},
		{"DB_PASSWORD", "$OTHER", false},
		{"DB_PASSWORD", "${OTHER}", false},
		{"DB_PASSWORD", "$(OTHER)", false},
		{"DB_PASSWORD", "{{ .password }}", false},
		{"DB_PASSWORD", `get_secret("db")`, false},
		{"DB_PASSWORD", "/run/secrets/db", false},
		{"DB_SECRET", "db-login", false},
		{"DB_SECRET", "shop/db-login", false},
		{"TLS_SECRET", "of-an-operator", false},
		{"SECRET_NAME", "other", false},
		{"APP_KEY", "base64:Zt0aB4nM8cKq7vXw2LpR9sZt0aB4nM8cKq7vXw2LpR9=", true},
		{"CLIENT_AUTH", "required", false},
		{"DB_PASSWORD", "ref+vault://shop/db", false},
		{"DB_PASSWORD_KEY", "db-password", false},
		{"AUTH", "org.example.auth.PlainLoginModule", false},
	} {
		for place, body := range map[string]map[string]any{
			"variable":     newPod(map[string]any{"env": []any{newVariable(test.name, test.value)}}),
			"flag":         newPod(map[string]any{"args": []any{"--" + test.name + "=" + test.value}}),
			"two words":    newPod(map[string]any{"command": []any{"run", "--" + test.name, test.value}}),
			"ConfigMap":    newConfigMap(map[string]any{test.name: test.value}),
			"env file":     newConfigMap(map[string]any{"file": "A=1\n" + test.name + "=" + test.value + "\n"}),
			"Windows file": newConfigMap(map[string]any{"file": "a: 1\r\n" + test.name + ": " + test.value + "\r\n"}),
			"element":      newConfigMap(map[string]any{"file": "<a>\n  <" + test.name + ">" + test.value + "</" + test.name + ">\n</a>"}),
			"setting": {
				"apiVersion": "deckhouse.io/v1alpha1", "kind": "Application",
				"spec": map[string]any{"settings": map[string]any{"db": map[string]any{test.name: test.value}}},
			},
		} {
			masked := Masker{secrets: manifest}.One(body)
			assert.Equal(t, test.isHidden, !object.Equal(body, masked), "%s: %s=%s", place, test.name, test.value)
			assert.Contains(t, written(t, masked), test.name, place)
			if test.isHidden {
				assert.NotContains(t, written(t, masked), test.value, place)
			}
			assert.Equal(t, body, Masker{Show: true}.One(body))
		}
	}
}

func TestATextLosesOnlyItsPasswords(t *testing.T) {
	for _, test := range [][2]string{
		{"password: correct horse # old", "password: # # old"},
		{"export DB_PASSWORD='it''s'", "export DB_PASSWORD='#'"},
		{"spring.datasource.password = a,b;c", "spring.datasource.password = #"},
		{`{"user":"ann","api_token":"a\"b","level":1}`, `{"user":"ann","api_token":"#","level":1}`},
		{`msg="{\"password\":\"hunter\"}"`, `msg="{\"password\":\"#\"}"`},
		{"settings: DB_PASSWORD=hunter user=ann", "settings: DB_PASSWORD=# user=ann"},
		{"db: {password: hunter, user: ann}", "db: {password: #, user: ann}"},
		{"config {User:ann Password:hunter2}", "config {User:ann Password:#}"},
		{"'password' => 'hunter',", "'password' => '#',"},
		{"GET /v1 Authorization: Bearer abcdefghij0123", "GET /v1 Authorization: Bearer #"},
		{"sent bearer abcdefghij0123 twice", "sent bearer # twice"},
		{"mysql --password hunter --host db", "mysql --password # --host db"},
		{"- name: DB_PASSWORD\n  value: hunter\n- name: MODE\n  value: fast", "- name: DB_PASSWORD\n  value: #\n- name: MODE\n  value: fast"},
		{"password: |-\n  hunter\nuser: ann", "password: |-\n  #\nuser: ann"},
		{"url: db://ann:p@ss/word@db:5432/shop", "url: db://ann:#@db:5432/shop"},
		{"url: redis://:hunter@cache", "url: redis://:#@cache"},
		{"url: https://abc0123456789abcdef01@git", "url: https://#@git"},
		{"url: jdbc:db://db/shop?user=ann&password=hunter&ssl=true", "url: jdbc:db://db/shop?user=ann&password=#"},
		{"<user>ann</user><password>hunter</password>", "<user>ann</user><password>#</password>"},
		{"<name>db.password</name>\n<value><![CDATA[a<b]]></value>", "<name>db.password</name>\n<value><![CDATA[#]]></value>"},
		{"source ann:hunter@tcp(db:3306)/shop", "source ann:#@tcp(db:3306)/shop"},
		{"curl -s -u ann:hunter http://a", "curl -s -u ann:# http://a"},
		{"curl --user 'ann:a b' http://a", "curl --user 'ann:#' http://a"},
		{"port 6379\nrequirepass hunter\nMASTERAUTH \"other\"", "port 6379\nrequirepass #\nMASTERAUTH \"#\""},
		{"  auth_token hunter;\nBindPassword other", "  auth_token #;\nBindPassword #"},
		{"a: 1\n" + testKey + "\nb: 2", "a: 1\n#\nb: 2"},
		{"data: " + base64.StdEncoding.EncodeToString([]byte(testKey)) + "\nb: 2", "data: #\nb: 2"},
	} {
		got := strings.ReplaceAll(Masker{}.WithoutPasswords().Scrub(hideSpans(test[0], findInDocument(test[0], nil))), Hidden, "#")
		assert.Equal(t, test[1], got)
	}
}

func TestAHarmlessTextStays(t *testing.T) {
	for _, text := range []string{
		"error: invalid token: expired",
		`can't read secret: secrets "db" not found`,
		"auth: failed to connect",
		`password authentication failed for user "ann"`,
		"max_tokens: 4096",
		"  proxy_pass http://backend;\n  fastcgi_pass php:9000;\n  auth_basic_user_file /etc/nginx/users;\n  server_tokens off;",
		"backend web\n  server a 10.0.0.1:80 check\n  stats realm Statistics\n  http-request auth unless is_known",
		"token expired\npassword mismatch\nsecret missing\ninvalid token",
		"docker run -u 1000:1000 web",
		"<password>${DB_PASSWORD}</password><authMode>required</authMode>",
		"secrets:",
		"auth=true,debug=1",
		"login password= user=ann",
		`if [ "$password" == "" ]; then`,
		`echo "${DB_PASSWORD:-none}"`,
		"arn:aws:secretsmanager:secret:db1",
		`password = os.environ["DB"]`,
		"Authorization: Bearer ${TOKEN}",
		"use a bearer token",
		"serve --enable-auth main",
		"db://ann:$(DB_PASSWORD)@db",
		"oci://registry:5000/chart@sha256:abc",
		`{"url":"http://db:8080","owner":"ann@example.com"}`,
		"grep -- '-----BEGIN RSA PRIVATE KEY-----' file",
	} {
		assert.Empty(t, findInDocument(text, nil), text)
	}
}

func TestANamedValueIsOnlyHiddenInItsPlace(t *testing.T) {
	body := newPod(map[string]any{"image": "postgres:17", "env": []any{newVariable("USER", "postgres"), newVariable("PASSWORD", "postgres")}})
	want := newPod(map[string]any{"image": "postgres:17", "env": []any{newVariable("USER", "postgres"), newVariable("PASSWORD", "<-- value not shown (#1)")}})
	assert.Equal(t, want, Masker{}.With(body).One(body))
	assert.Equal(t, "no role postgres", Scrub("no role postgres", body))
	assert.Len(t, Hasher{}.Hidden(body), 1)

	generated := newPod(map[string]any{"env": []any{newVariable("PASSWORD", "Fi1ePw81kdJ3x")}})
	assert.Equal(t, "denied <hidden>", ScrubAnswer("denied Fi1ePw81kdJ3x", generated))
}

func TestOnlyAChangedPasswordGetsAnotherMark(t *testing.T) {
	before := newPod(map[string]any{"args": []any{"--token=same"}, "env": []any{newVariable("URL", "db://ann:old@a"), newVariable("PASSWORD", "same")}})
	after := newPod(map[string]any{
		"args": []any{"-v", "--token=same"},
		"env":  []any{newVariable("NEW", "1"), newVariable("URL", "db://ann:new@b"), newVariable("PASSWORD", "same")},
	})
	before, after = Masker{}.Pair(before, after)
	assert.Equal(t, newPod(map[string]any{
		"args": []any{"--token=<value not shown (#1)>"},
		"env":  []any{newVariable("URL", "db://ann:<value not shown (#2)>@a"), newVariable("PASSWORD", "<-- value not shown (#3)")},
	}), before)
	assert.Equal(t, newPod(map[string]any{
		"args": []any{"-v", "--token=<value not shown (#1)>"},
		"env":  []any{newVariable("NEW", "1"), newVariable("URL", "db://ann:<value not shown (#4)>@b"), newVariable("PASSWORD", "<-- value not shown (#3)")},
	}), after)
}

func TestCopiesOfSecretsAreHiddenIfTheyLookGenerated(t *testing.T) {
	secret := newSecret("db", map[string]any{
		"word": "Kq7v&Xw2LpR9s", "file": "user: ann\npassword: Zt0aB4nM8c", "region": "eu-west-1", "user": "shopkeeper", "tag": "9f8e7d6c5b4a",
	})
	pod := newPod(map[string]any{"image": "web:9f8e7d6c5b4a"})
	masker := Masker{secrets: FindInManifest([]map[string]any{secret, pod})}
	masked := masker.One(newConfigMap(map[string]any{
		"a": "x Kq7v&Xw2LpR9s", "b": "Zt0aB4nM8c", "c": "one\nlogin Kq7v%26Xw2LpR9s\n", "open": "eu-west-1 shopkeeper 9f8e7d6c5b4a",
	}))
	assert.Equal(t, newConfigMap(map[string]any{
		"a": "<-- value not shown (#1)", "b": "<-- value not shown (#2)", "c": "one\nlogin <value not shown (#3)>\n",
		"open": "eu-west-1 shopkeeper 9f8e7d6c5b4a",
	}), masked)

	earlier, _ := masker.Pair(newConfigMap(map[string]any{"b": "an unknown value"}), newConfigMap(map[string]any{"b": "Zt0aB4nM8c"}))
	assert.True(t, IsMark(object.Field(earlier, "data", "b")))
}

func TestARecordFindsTheCopiesOfItsSecrets(t *testing.T) {
	h := Hasher{Key: []byte("key")}
	secret, err := h.Keyed(newSecret("db", map[string]any{"word": "Kq7vXw2LpR9s"}))
	require.NoError(t, err)
	file := newConfigMap(map[string]any{"file": "build a1b2c3d4e5\nlogin ann/Kq7vXw2LpR9s@db\n"})
	masked := Masker{secrets: h.FindInRecord([]map[string]any{secret, file})}.One(file)
	assert.Equal(t, "build a1b2c3d4e5\nlogin ann/<value not shown (#1)>@db\n", object.Field(masked, "data", "file"))
}

func TestALogLosesAKeyLineByLine(t *testing.T) {
	for _, skipped := range []int{0, 1} {
		var log LogScrubber
		var got []string
		for _, line := range strings.Split(testKey+"\nready", "\n")[skipped:] {
			got = append(got, log.Scrub(Masker{}, line))
		}
		assert.Equal(t, []string{Hidden, Hidden, "-----END EC PRIVATE KEY-----", "ready"}, got[1-skipped:])
	}
}

func TestOutputLosesAKeyWithoutItsFirstLine(t *testing.T) {
	_, tail, _ := strings.Cut(testKey, "\n")
	digest := strings.Repeat("0a", 32) + "\nready"
	for text, want := range map[string]string{
		tail + "\nready":    "<hidden>\n<hidden>\n-----END EC PRIVATE KEY-----\nready",
		tail[10:]:           "<hidden>\n<hidden>\n-----END EC PRIVATE KEY-----",
		tail[60:65] + tail:  "<hidden>\n<hidden>\n<hidden>\n-----END EC PRIVATE KEY-----",
		tail[65:]:           "<hidden>\n-----END EC PRIVATE KEY-----",
		testKey + "\nready": "<hidden>\nready",
		digest:              digest,
		"sum\n" + digest:    "sum\n" + digest,
	} {
		assert.Equal(t, want, Masker{}.ScrubOutput(text))
		assert.Equal(t, text, Masker{Show: true}.ScrubOutput(text))
	}
}

func TestOnlyAMaskedObjectGetsTheAnnotation(t *testing.T) {
	plain := newConfigMap(map[string]any{"mode": "fast"})
	assert.Equal(t, plain, PreventApply(plain, Masker{}.One(plain)))
	secret := newSecret("db", map[string]any{"word": "x"})
	assert.Equal(t, map[string]any{MaskedAnnotation: ""}, object.Field(PreventApply(secret, Masker{}.One(secret)), "metadata", "annotations"))
}

func FuzzPasswordsInAText(f *testing.F) {
	for _, seed := range []string{"password: x\nname: token\nvalue: 'a''", "a://b:c@d?token=e", "--token \"a\\", "secret: |\n", "Bearer  a", testKey} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		end := 0
		for _, s := range findInDocument(text, nil) {
			require.True(t, end <= s.from && s.from <= s.to && s.to <= len(text), "%v", s)
			end = s.to
		}
		body := newPod(map[string]any{"args": []any{text, text}, "env": []any{newVariable("A", text), newVariable(text, text)}})
		Masker{}.One(body)
		Hasher{}.Outlines(body)
	})
}

// BenchmarkPasswordRule searches a Pod with 30 variables, and texts of 1 MiB. Some of them are unusual, to show that the time is linear.
func BenchmarkPasswordRule(b *testing.B) {
	variables := []any{newVariable("DB_PASSWORD", "Fi1ePw81kdJ3x")}
	for i := range 29 {
		variables = append(variables, newVariable(fmt.Sprint("SETTING_", i), "https://shop.example.com/path"))
	}
	bodies := map[string]map[string]any{"pod": newPod(map[string]any{"env": variables}), "small": benchmarkBody(b)}
	for name, unit := range map[string]string{
		"json": "  \"title\": \"Requests per second\",\n", "names": "token=$A;", "switches": "auth=true,", "urls": "a://b?c=d", "quotes": `token="1" `, "blanks": " ", "keys": "-----BEGIN PRIVATE KEY-----",
	} {
		bodies[name] = newConfigMap(map[string]any{"file": "a\nb" + strings.Repeat(unit, 1<<20/len(unit)) + "c"})
	}
	for name, body := range bodies {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				findPasswords(body, nil)
			}
		})
	}
}

func TestPasswordRuleRevealsNoPartOfALargerSecret(t *testing.T) {
	const url = "db://shop:k3P9xQ7w@hidden-host/orders"
	secret := map[string]any{
		"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{"url": url},
		"metadata": map[string]any{"name": "db", "annotations": map[string]any{"kapp.k14s.io/original-diff": "- " + url + "-old"}},
	}
	assert.Empty(t, Hasher{Key: make([]byte, 32)}.Outlines(secret))

	settings := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": map[string]any{"target": "url=" + url + ";"}}
	assert.Equal(t, map[string]any{"target": "url=" + Hidden + ";"}, Masker{secrets: NewSecrets(url)}.Object(settings)["data"])
}

func TestOnlyANewRandomWordMayBeACopyOfAnUnknownSecret(t *testing.T) {
	const word = "Kq7vXw2LpR9s"
	copied := newConfigMap(map[string]any{"url": "db://ann:" + word + "@db"})
	restarted := map[string]any{"spec": map[string]any{"template": map[string]any{
		"metadata": map[string]any{"annotations": map[string]any{"checksum/config": word}},
	}}}
	for name, c := range map[string]struct {
		bodies, known []map[string]any
		want          bool
	}{
		"a new word":    {bodies: []map[string]any{copied}, want: true},
		"a known word":  {bodies: []map[string]any{copied}, known: []map[string]any{nil, copied}},
		"plain words":   {bodies: []map[string]any{newConfigMap(map[string]any{"region": "eu-west-1"})}},
		"a tag":         {bodies: []map[string]any{newPod(map[string]any{"image": "web:9f8e7d6c5b4a"})}},
		"a checksum":    {bodies: []map[string]any{restarted}},
		"an own Secret": {bodies: []map[string]any{newSecret("db", map[string]any{"a": word}), newConfigMap(map[string]any{"b": word})}},
	} {
		assert.Equal(t, c.want, MayHaveNewCopies(c.bodies, c.known), name)
	}
}
