package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestValuesOfFlagsThatMustNotBeStored(t *testing.T) {
	secret := map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{
		"url": "postgres://db.internal:5432/shop?ssl=true&pool=1", "pin": "42",
	}}
	judge := NewFlagJudge(map[string]any{"auth": map[string]any{"password": "hunter-2k9x7"}}, []map[string]any{secret}, nil)
	for text, want := range map[string]bool{
		"hunter-2k9x7": true, "x hunter-2k9x7 y": true, "db.internal": true, "5432": true, "42": true,
		"543": false, "1": false, "true": false, "": false, "v1.2.3": false,
	} {
		assert.Equal(t, want, judge.Hides(text), text)
	}
}
