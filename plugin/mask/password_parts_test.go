package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMessagesHideThePartsOfPasswords(t *testing.T) {
	for name, c := range map[string]struct {
		key, value, quoted string
		isHidden           bool
	}{
		"after an @":        {"a", "Vx7@kq93mzTwLp40", "kq93mzTwLp40", true},
		"in lower case":     {"a", "Vx7@kq93mzTwLp40", "kq93mztwlp40", true},
		"before a slash":    {"a", "kq93mzTwLp40/Vx7", "kq93mzTwLp40", true},
		"plain words":       {"password", "blue/gardenwindow", "gardenwindow", true},
		"inside a URL":      {"a", "db://shop:Vx7@kq93mzTwLp40@db/shop", "kq93mzTwLp40", true},
		"a short part":      {"password", "Vx7@kq93mzT", "kq93mzT", false},
		"the host of a URL": {"a", "db://shop:Vx7@warehouse/shop", "warehouse", false},
		"a media type":      {"a", "application/json", "application", false},
		"a mail domain":     {"a", "ann@mail.example", "mail.example", false},
	} {
		secret := map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{c.key: c.value}}
		want := c.quoted
		if c.isHidden {
			want = Hidden
		}
		assert.Equal(t, "no host "+want+".", Masker{}.With(secret).ScrubOutput("no host "+c.quoted+"."), name)
	}
	assert.Equal(t, "no host <hidden>", NewSecrets("Vx7@kq93mzTwLp40").Scrub("no host kq93mzTwLp40"), "a secret source")
}
