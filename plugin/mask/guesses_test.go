package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const shopPod = `{apiVersion: v1, kind: Pod, metadata: {name: web},
	spec: {containers: [{name: webshop1, image: "r/webshop1/web:1", args: [webshop1, in-plain-f1le]}]}}`

func TestOnlyRulesAndSourcesHideAnImage(t *testing.T) {
	image := object.Path{"spec", "containers", "0", "image"}
	for name, c := range map[string]struct {
		masker   Masker
		isHidden bool
	}{
		"value of a Secret": {Masker{}.With(AsSecret("webshop1")), false},
		"secret name":       {Masker{secrets: GuessByName(map[string]any{"password": "webshop1"})}, false},
		"secret source":     {Masker{secrets: NewSecrets("webshop1")}.With(AsSecret("other")), true},
		"mask rule":         {Masker{}.With(AsSecret("webshop1")).WithRules([]Rule{{Paths: []object.Path{image}}}), true},
	} {
		masked := c.masker.One(decodeValues(t, shopPod))
		assert.Equal(t, c.isHidden, IsMark(image.In(masked)), name)
		assert.True(t, IsMark(object.Path{"spec", "containers", "0", "args", "0"}.In(masked)), name)
	}
}

func TestRecordedWordsAreNoSecrets(t *testing.T) {
	secret := AsSecret("webshop1", "only-in-the-secret")
	named := GuessByName(map[string]any{"password": "in-plain-f1le", "token": "webshop1"})
	guesses := Masker{}.With(secret).secrets.With(named)

	left := Hasher{}.DropRecorded(guesses, []map[string]any{secret, decodeValues(t, shopPod)})
	assert.False(t, left.In("webshop1-0.1.0"))
	assert.True(t, left.In("only-in-the-secret"))
	assert.True(t, left.In("in-plain-f1le"))
}
