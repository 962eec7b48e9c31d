package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// checkCopies searches the plugin's own Secrets, in the round's namespace and in that of the records. Only the data
// of the secret history may have a secret. It reports whether that has one.
func (w *masking) checkCopies(t *testing.T) (hasEarlierValues bool) {
	t.Helper()
	var list struct {
		Items []struct {
			Metadata map[string]any
			Data     map[string][]byte
		}
	}
	for _, namespace := range []string{w.namespace, "tazuna"} {
		list.Items = nil
		text := w.kubectl(t, "-n", namespace, "get", "secrets", "--selector", "!applyset.kubernetes.io/part-of", "-o", "json")
		require.NoError(t, json.Unmarshal([]byte(text), &list))
		for _, secret := range list.Items {
			name, data := fmt.Sprint(secret.Metadata["name"]), unpackData(t, secret.Data)
			switch {
			case namespace == w.namespace && name == "tazuna-secret-history-"+w.manifest:
				hasEarlierValues = w.leak(data) != ""
				w.clean(t, "the metadata of "+name, fmt.Sprint(secret.Metadata))
			case strings.HasPrefix(name, "tazuna-") && strings.Contains(name, w.manifest):
				w.clean(t, "Secret "+name, data)
			}
		}
	}
	return hasEarlierValues
}

// unpackData returns the keys and values of a Secret as text. It unpacks compressed values, since
// their bytes may hide a secret, or spell a part of one by chance.
func unpackData(t *testing.T, data map[string][]byte) string {
	t.Helper()
	texts := map[string]string{}
	for key, value := range data {
		texts[key] = string(value)
		if bytes.HasPrefix(value, []byte(gzipMagic)) {
			texts[key] = gunzip(t, value)
		}
	}
	return fmt.Sprint(texts)
}

func TestLeakSearchUnpacksCompressedData(t *testing.T) {
	t.Parallel()
	data := map[string][]byte{"history": gzipped(t, "packed"), "releases": []byte("plain")}
	assert.Equal(t, "map[history:packed releases:plain]", unpackData(t, data))
}
