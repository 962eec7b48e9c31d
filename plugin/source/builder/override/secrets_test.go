package override

import (
	"encoding/base64"
	"encoding/pem"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestKeysOfSetDecideAboutSecrets(t *testing.T) {
	for isSecret, arguments := range map[bool]string{
		true: "tls.key=% sslKey=% PGPASSWORD=% dbpass=% authorization=% x.secrets.db=% secrets.username=% x.password.value=% env[0].name=DB_PASSWORD,env[0].value=% " +
			"url=jdbc:postgresql://db/shop?password=% url=jdbc:sqlserver://db;password=%;a=b hostname=redis://:%@db",
		false: "tls.crt=% tolerations[0].key=% author=% sslPassthrough=% authTag=% tokenTTL=% secretName=% authEnabled=% auth.image=% existingSecret=% imagePullSecrets[0].name=% " +
			"env[0].name=MODE,env[0].value=% url=https://db/?user=% chart=oci://r.example:5000/%@sha256:1",
	} {
		for argument := range strings.FieldsSeq(arguments) {
			o, err := Parse(Flags{Set: []string{strings.ReplaceAll(argument, "%", "marker")}}, nil)
			require.NoError(t, err)
			assert.Equal(t, map[bool]string{true: "marker"}[isSecret], strings.Join(mask.FindNamed(o.Values.Merged()), " "), argument)
		}
	}
}

func TestPrivateKeyIsSecretUnderAnyName(t *testing.T) {
	for block, isSecret := range map[string]bool{"PRIVATE KEY": true, "OPENSSH PRIVATE KEY": true, "CERTIFICATE": false, "PUBLIC KEY": false} {
		text := pem.EncodeToMemory(&pem.Block{Type: block, Bytes: []byte("not a real key")})
		flags := Flags{SetFile: []string{"existingName=file"}, SetLiteral: []string{"blob=" + base64.StdEncoding.EncodeToString(text)}}
		o, err := Parse(flags, func(string) ([]byte, error) { return text, nil })
		require.NoError(t, err)
		assert.Len(t, mask.FindNamed(o.Values.Merged()), map[bool]int{true: 2}[isSecret], block)
	}
}

func TestImageReplacesPlaceholdersAndNamesRemains(t *testing.T) {
	images, err := ParseImages([]string{"web:2"})
	require.NoError(t, err)
	body := map[string]any{"containers": []any{map[string]any{"image": "web:${TAG}"}}, "image": "web:1", "nextImage": "web:2", "host": "web:80"}
	changed, _, err := images.Apply(body)
	require.NoError(t, err)
	assert.Equal(t, []any{map[string]any{"image": "web:2"}}, changed["containers"])
	assert.Equal(t, []string{"image keeps the old image, because --image web only changes containers and volumes"}, images.FindRemains(body))
}
