package mask

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func TestScrub(t *testing.T) {
	secret := decode(t, `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s"},
		"data":{"password":"Zmlyc3QtcGFzcw==","short":"YWI=","word":"bWV0YWRhdGE="},
		"stringData":{"quoted":"say \"hi\" <now>","url":"a b&c=d/e","lines":"first line\nthe second line","config":"spec:\n  name: value of data\n"}}`)
	tests := map[string]struct{ text, want string }{
		"raw": {
			text: `Invalid value: "first-pass": must be shorter`,
			want: `Invalid value: "<hidden>": must be shorter`,
		},
		"base64": {
			text: `cannot decode Zmlyc3QtcGFzcw== here`,
			want: `cannot decode <hidden> here`,
		},
		"part of a value": {`near "st-pas" and more`, `near "st-pas" and more`},
		"part of base64":  {`|Qtc` + `GFz|`, `|QtcGFz|`},
		"escaped for JSON": {
			text: `body: {"quoted":"say \"hi\" \u003cnow\u003e"}`,
			want: `body: {"quoted":"<hidden>"}`,
		},
		"as Go quotes":      {`"first line\nthe second line"`, `"<hidden>"`},
		"in a URL":          {`GET /x?y=` + url.QueryEscape("a b&c=d/e"), `GET /x?y=<hidden>`},
		"in a path":         {`GET /` + url.PathEscape("a b&c=d/e"), `GET /<hidden>`},
		"short, quoted":     {`Invalid value: "ab": cable`, `Invalid value: "<hidden>": cable`},
		"a line of a value": {`error in "the second line"`, `error in "<hidden>"`},
		"nothing secret": {
			text: `secrets "s" is forbidden: User "me" cannot patch`,
			want: `secrets "s" is forbidden: User "me" cannot patch`,
		},
		"words in a configuration": {
			text: `unknown field "spec.name", expected value of data`,
			want: `unknown field "spec.name", expected value of data`,
		},
		"a word that is also a value": {`unknown metadata`, `unknown <hidden>`},
		"empty":                       {``, ``},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, test.want, Scrub(test.text, secret))
		})
	}
}

func TestScrubLeavesPublicObjectsAlone(t *testing.T) {
	public := decode(t, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","annotations":{
		"kubectl.kubernetes.io/last-applied-configuration":"{\"kind\":\"ConfigMap\",\"data\":{\"host\":\"db.example\"}}"}},"data":{"host":"db.example"}}`)
	const text = `ConfigMap "a" is invalid: data[host]: Invalid value: "db.example"`
	assert.Equal(t, text, Scrub(text, public))
	assert.Equal(t, text, Scrub(text, nil))
	assert.Equal(t, text, Scrub(text))
}

func TestScrubReadsFormerObjects(t *testing.T) {
	live := decode(t, `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","annotations":{
		"kubectl.kubernetes.io/last-applied-configuration":"{\"kind\":\"Secret\",\"stringData\":{\"p\":\"old-password\"}}",
		"kapp.k14s.io/original":"not JSON: other-password"}}}`)
	got := Scrub(`had old-password and not JSON: other-password`, live)
	assert.NotContains(t, got, "assw")
}

func TestScrubNeedsTheUsersRules(t *testing.T) {
	m := Masker{}
	m.rules = append(m.rules, Rule{Group: "*", Kind: "App", Paths: []object.Path{{"spec", "token"}}})
	body := decode(t, `{"apiVersion":"x.io/v1","kind":"App","spec":{"token":"tok-123456","port":8080}}`)
	assert.Equal(t, `<hidden> 8080`, m.Scrub(`tok-123456 8080`, body))
}

func TestScrubOfALargeSecret(t *testing.T) {
	large := map[string]any{"kind": "Secret", "stringData": map[string]any{"x": strings.Repeat("0123456789", 100_000)}}
	text := "near 34567890123 end"
	assert.Equal(t, text, Scrub(text, large))
	assert.Equal(t, "near <hidden>", ScrubAnswer(text, large))
	assert.Equal(t, "it was <hidden>!", Scrub("it was "+strings.Repeat("0123456789", 100_000)+"!", large))
}

// A text may be scrubbed several times, with different objects.
func TestScrubTwice(t *testing.T) {
	secret := map[string]any{"kind": "Secret", "stringData": map[string]any{"a": "it was hidden here", "b": "<hid", "c": "swordfish"}}
	once := Scrub("no swordfish", secret)
	assert.Equal(t, "no <hidden>", once)
	assert.Equal(t, once, Scrub(once, secret))
}

// An attacker who can influence a text, for example by the names of settings, could try
// parts of a secret. If only correct parts were hidden, the attacker could find the
// secret step by step.
func TestScrubPreventsGuessingPieceByPiece(t *testing.T) {
	const secret = "Kq7vXw2LpR9s"
	body := map[string]any{"kind": "Secret", "stringData": map[string]any{"password": secret}}
	for size := 1; size < len(secret); size++ {
		for from := 0; from+size <= len(secret); from++ {
			piece := secret[from : from+size]
			for _, form := range encodings(piece) {
				text := "unknown settings: a_zzzz, b_" + form + ", " + form
				if !strings.Contains(text, "'") { // three bytes between quotes count as a whole secret
					require.Equal(t, text, Scrub(text, body))
				}
			}
		}
	}
}

// encodings returns the notations that programs and servers use for a value.
func encodings(value string) []string {
	asJSON, _ := json.Marshal(value)
	asYAML, _ := yamlio.Encode(map[string]any{"v": value})
	all := []string{
		value, string(asJSON), strconv.Quote(value), strconv.QuoteToASCII(value), strconv.Quote(strconv.Quote(value)), string(asYAML),
		"'" + strings.ReplaceAll(value, "'", `'\''`) + "'", "'" + strings.ReplaceAll(value, "'", "''") + "'",
		url.QueryEscape(value), strings.ToLower(url.QueryEscape(value)), url.PathEscape(value),
		hex.EncodeToString([]byte(value)), strings.ToUpper(hex.EncodeToString([]byte(value))),
	}
	for _, before := range []string{"", "u", "us", "user"} {
		for _, after := range []string{"", "x", "xy"} {
			inner := []byte(before + value + after)
			for _, code := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding, base64.RawStdEncoding, base64.RawURLEncoding} {
				all = append(all, code.EncodeToString(inner))
			}
		}
	}
	return all
}

func TestScrubHidesEveryEncoding(t *testing.T) {
	for _, secret := range []string{"Kq7vXw2LpR9s", `it's "a\b" <c> & d/e?`, "päss wörd 🔑", "ab+/=%41", "pass", "tab\tand 'quotes' here"} {
		body := map[string]any{"kind": "Secret", "stringData": map[string]any{"password": secret}}
		for _, form := range encodings(secret) {
			if strings.ToLower(url.QueryEscape(secret)) == form && strings.ToLower(secret) != secret {
				continue // the form is lower case, so it is another value
			}
			got := Scrub("it was "+form+" indeed", body)
			assert.Contains(t, got, Hidden, "%s of %s", form, secret)
			assert.NotContains(t, got, form)
			assert.True(t, strings.HasPrefix(got, "it was ") && strings.HasSuffix(got, " indeed"), got)
		}
	}
}

// The values of a document in a Secret are secret too, but common words aren't.
func TestScrubHidesValuesInsideDocuments(t *testing.T) {
	tests := map[string]struct {
		value         string
		hidden, shown []string
	}{
		"JSON": {`{"user":"robot","password":"hunter2","keys":["4f6a2b9c1d"]}`, []string{"hunter2", "4f6a2b9c1d"}, []string{"user", "robot", "password", "keys"}},
		"YAML": {
			"server:\n  host: localhost\n  admin:\n    token: s3cr3t\n  list:\n  - q8w7e6r5t4\n}\n",
			[]string{"s3cr3t", "q8w7e6r5t4"},
			[]string{"server:", "localhost", "admin", "}", "the server: closed"},
		},
		"dotenv": {
			"MODE=production\nexport DB_PASSWORD='sw0rd-f1sh'\nDB_URL=postgres://shop:hunt%2Fer2@db/shop\n",
			[]string{"sw0rd-f1sh", "hunt%2Fer2", "hunt/er2"},
			[]string{"MODE", "production", "DB_PASSWORD", "shop"},
		},
		"docker": {
			`{"auths":{"registry.example.com":{"auth":"cm9ib3Q6Y29ycmVjdC1ob3JzZQ=="}}}`,
			[]string{"cm9ib3Q6Y29ycmVjdC1ob3JzZQ==", "robot:correct-horse", "correct-horse"},
			[]string{"registry.example.com", "robot"},
		},
		"a password in each line": {"f1rst-s3cret\n0ther-s3cret\n", []string{"f1rst-s3cret", "0ther-s3cret"}, []string{"first", "second"}},
		"one line":                {"my-database-secret\n", []string{"my-database-secret"}, []string{"FATAL: database shop does not exist on d8a-test-database"}},
		"words":                   {"to be or not to be", []string{"to be or not to be"}, []string{"this is not to be found"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			body := map[string]any{"kind": "Secret", "stringData": map[string]any{"a": tt.value}}
			for _, text := range tt.hidden {
				assert.Equal(t, "got <hidden>.", Scrub("got "+text+".", body))
			}
			for _, text := range tt.shown {
				assert.Equal(t, "got "+text+".", Scrub("got "+text+".", body))
			}
		})
	}
}
