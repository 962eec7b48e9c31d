package mask

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestDiffersOnlyInSettings(t *testing.T) {
	for _, c := range []struct {
		text, old, next string
		want            bool
	}{
		{"log:\n  level: X\ndb:\n  password: r7Kq2mXv94Lp3sTz\n", "info", "debug", true},
		{"[db]\nhost = X\npassword = abc\n", "db1.example.com", "db2.example.com", true},
		{"{\n  \"timeout\": X,\n  \"token\": \"abc\"\n}", "30", "60", true},
		{"export LEVEL=X\r\nexport TOKEN=abc\r\n", "info", "debug", true},
		{"maxmemory X\nrequirepass abc\n", "100mb", "200mb", true},
		{"auth:\n  enabled: X\n  password: abc\n", "true", "false", true},
		{"a: b\nXc: d\n", "", "cache:\n  size: 5\n\n", true},
		{"level: X", "info", "debug", false},
		{"level: info\npassword: X\n", "abc", "abd", false},
		{"level: info\nX", "password: abc\n", "a: b\n", false},
		{"passwords:\n  ann: X\n", "abc", "abd", false},
		{"- name: DB_PASSWORD\n  value: X\n", "abc", "abd", false},
		{"level: info\nsalt: X\n", "r7Kq2mXv94Lp3sTz", "w3Hn8cYb61Dj5gFe", false},
		{"level: info\nurl: postgres://ann:X@db/shop\n", "abc", "abd", false},
		{"level: info\nhook: https://chat.example/X\n", "r7Kq2mXv94Lp3sTz", "w3Hn8cYb61Dj5gFe", false},
		{"level: info\nlogin: user=ann password=X\n", "abc", "abd", false},
		{"level: info\ndb: ann:X@tcp(db)/shop\n", "abc", "abd", false},
		{"ann:X\nbob:abc\n", "abc", "abd", false},
		{"maxmemory 1\nrequirepass X\n", "abc", "abd", false},
		{"-----BEGIN KEY-----\nX=\n-----END KEY-----\n", "r7Kq2mXv94Lp3sTz", "w3Hn8cYb61Dj5gFe", false},
		{"X", "a:\n password: one\nb:\n password: two\n", "a:\n password: two\nb:\n password: one\n", false},
	} {
		before := strings.Replace(c.text, "X", c.old, 1)
		after := strings.Replace(c.text, "X", c.next, 1)
		assert.Equal(t, c.want, DiffersOnlyInSettings(before, after), "%q", after)
	}
}

func FuzzDiffersOnlyInSettings(f *testing.F) {
	f.Add("log:\n  level: info\n", "a = b\n")
	f.Fuzz(func(t *testing.T, a, b string) {
		assert.False(t, DiffersOnlyInSettings(a+"\npassword: old-one\n", b+"\npassword: new-one\n"))
	})
}
