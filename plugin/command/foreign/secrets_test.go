package foreign

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachSecretJSONValueGetsItsOwnVariable(t *testing.T) {
	for value, want := range map[string]string{
		`db={"password":"hunter2"}`: `"${SET_JSON_DB:?}"`,
		`mail={"token":"hunter2"}`:  `"${SET_JSON_MAIL:?}"`,
		`{"password":"hunter2=="}`:  `"${SET_JSON:?}"`,
	} {
		assert.Equal(t, want, newSecretVariables().quoteWithoutSecrets("set-json", value))
	}
}
