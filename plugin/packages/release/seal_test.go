package release

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// signed returns the signed Secret of a revision.
func signed(t *testing.T, known seal, origin trust) *unstructured.Unstructured {
	t.Helper()
	body, err := encode(&Revision{
		Namespace: "x", Name: "x.shop", Number: 3, Status: common.StatusDeployed, Checksum: "abc",
		Objects: load(t, configMap("a", "")),
	}, 1)
	require.NoError(t, err)
	secret := &unstructured.Unstructured{Object: body}
	known.sign(secret, origin)
	return secret
}

func testSeal() seal {
	return seal{key: []byte("0123456789abcdef0123456789abcdef"), epoch: "e1", number: 3}
}

// TestSignatureCoversLabelsNameAndPayload: a revision with a changed label, name, namespace or
// payload is refused, as is one from another installation.
func TestSignatureCoversLabelsNameAndPayload(t *testing.T) {
	known := testSeal()
	label := func(key, value string) func(*unstructured.Unstructured) {
		return func(u *unstructured.Unstructured) {
			labels := u.GetLabels()
			labels[key] = value
			u.SetLabels(labels)
		}
	}
	for name, test := range map[string]struct {
		change        func(*unstructured.Unstructured)
		judged, holds bool
	}{
		"unchanged":             {func(*unstructured.Unstructured) {}, true, true},
		"another tool's label":  {label("backup", "yes"), true, true},
		"status":                {label(helm.StatusLabel, "failed"), false, false},
		"checksum":              {label(checksumLabel, "abd"), false, false},
		"maintenance":           {label(maintenanceLabel, "true"), false, false},
		"another number":        {func(u *unstructured.Unstructured) { u.SetName("sh.helm.release.v1.x.shop.v4") }, false, false},
		"another release":       {func(u *unstructured.Unstructured) { u.SetName("sh.helm.release.v1.x.blog.v3") }, false, false},
		"another namespace":     {func(u *unstructured.Unstructured) { u.SetNamespace("y") }, false, false},
		"without its signature": {func(u *unstructured.Unstructured) { u.SetAnnotations(nil) }, false, false},
		"a broken signature": {func(u *unstructured.Unstructured) {
			u.SetAnnotations(map[string]string{signatureAnnotation: "1.proven"})
		}, false, false},
		"payload, which metadata doesn't contain": {func(u *unstructured.Unstructured) {
			u.Object["data"] = map[string]any{"release": base64.StdEncoding.EncodeToString([]byte("forged"))}
		}, true, false},
	} {
		secret := signed(t, known, proven)
		test.change(secret)
		assert.Equal(t, test.judged, known.verifyMetadata(secret) == proven, name)
		assert.Equal(t, test.holds, known.isPayloadValid(secret), name)
	}

	earlier := known
	earlier.epoch = "e0"
	assert.Equal(t, refused, known.verifyMetadata(signed(t, earlier, proven)), "a signature from an earlier installation is refused")
	assert.Equal(t, refused, known.verifyMetadata(signed(t, seal{}, proven)), "an empty signature is refused")
}

// TestOriginIsSigned: a revision that was accepted without a signature keeps that origin
// after it is signed.
func TestOriginIsSigned(t *testing.T) {
	known := testSeal()
	secret := signed(t, known, claimed)
	assert.Equal(t, claimed, known.verifyMetadata(secret))
	text := secret.GetAnnotations()[signatureAnnotation]
	secret.SetAnnotations(map[string]string{signatureAnnotation: "1.proven" + text[len("1.claimed"):]})
	assert.Equal(t, refused, known.verifyMetadata(secret))
}

// TestUnsignedReleaseProvesNothing: without signatures or a readable key, all revisions
// count as claimed.
func TestUnsignedReleaseProvesNothing(t *testing.T) {
	secret := signed(t, testSeal(), proven)
	for _, known := range []seal{{}, {key: testSeal().key}} {
		assert.Equal(t, claimed, known.verifyMetadata(secret))
		assert.True(t, known.isPayloadValid(secret))
	}
	seal{}.sign(secret, proven)
	assert.NotContains(t, secret.GetAnnotations(), signatureAnnotation, "a signature that is no longer valid")
}

func TestBookEntry(t *testing.T) {
	known := testSeal()
	got, err := parseSeal(known.key, known.entry())
	require.NoError(t, err)
	assert.Equal(t, known, got)
	for _, text := range []string{"", "3", "x e1", "0 e1", "3 "} {
		_, err := parseSeal(nil, text)
		assert.ErrorContains(t, err, "wanted NUMBER EPOCH", text)
	}
}

// TestOnlyOwnNamesAreRevisions: only names in the format of Helm are revisions.
func TestOnlyOwnNamesAreRevisions(t *testing.T) {
	for text, ok := range map[string]bool{
		"sh.helm.release.v1.x.shop.v3": true, "sh.helm.release.v1.x.shop.v03": false, "sh.helm.release.v1.x.shop.v-3": false,
		"sh.helm.release.v1.x.shop.v0": false, "sh.helm.release.v1.v1": false, "other": false,
		"sh.helm.release.v1.x.shop.v99999999999999999999": false,
	} {
		_, _, got := parseSecretName(text)
		assert.Equal(t, ok, got, text)
	}
}

// TestHugeRevision: an unsigned revision that is too large is refused before it is read
// completely. The report about one with countless faults is short.
func TestHugeRevision(t *testing.T) {
	body, err := encode(&Revision{Namespace: "x", Name: "x.shop", Number: 1}, 1)
	require.NoError(t, err)
	huge, err := helm.Encode(map[string]any{"manifest": strings.Repeat("a", maxUnsignedBytes)})
	require.NoError(t, err)
	body["data"] = map[string]any{"release": huge}
	secret := &unstructured.Unstructured{Object: body}
	assert.ErrorContains(t, decode(secret, &Revision{trust: claimed}), "the release is larger than 4 MiB")
	assert.NoError(t, decode(secret, &Revision{trust: proven}))

	_, unread := helm.ReadManifest(strings.Repeat("---\nx\n", 20), "m")
	assert.Contains(t, unread, "m, document 5 isn't an object; and 15 more; ")
}
