package helmfile

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestSOPSFileIsRecognisedInUTF16(t *testing.T) {
	t.Chdir(t.TempDir())
	const encrypted = "password: 'ENC[AES256_GCM,data:a]'\nsops: {mac: a}\n"
	p := Program{Read: func(string) ([]byte, error) { return []byte("password: plain\n"), nil }}
	for saved, isUnreadable := range map[string]bool{encrypted: false, fixture.UTF16(encrypted): false, "password: other\n": true} {
		require.NoError(t, os.WriteFile("secrets.yaml", []byte(saved), 0o600))
		in := &inputs{}
		require.NoError(t, p.addSecrets(in, "secrets.yaml"))
		assert.Equal(t, isUnreadable, in.hasUnreadableSource, "%q", saved)
	}
}
