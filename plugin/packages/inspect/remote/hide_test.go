package remote

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestKeysThatAreSecretElsewhereAreSecretOnDeckhouse(t *testing.T) {
	secrets := secretsIn(map[string]any{"settings": map[string]any{"encryptionKey": "first-value", "colour": "second-value"}})
	assert.Equal(t, "<hidden> second-value", mask.Scrub("first-value second-value", secrets...))
}
