package release

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// signatureAnnotation is on the Secret of a revision and has the form
// "FORMAT.ORIGIN.DIGEST.MAC". DIGEST is that of the payload. So the metadata of the Secret
// is enough to verify its labels.
const signatureAnnotation = "packages.tazuna.pepabo.com/signature"

// signatureFormat is the version of the data that the MAC covers.
const signatureFormat = "1"

// trust says whether a revision was verified.
type trust string

const (
	// refused: the release is signed, but this revision has no valid signature. It is
	// ignored.
	refused trust = "refused"
	// claimed: the writer is unknown. The revision counts only for live objects that have
	// the annotations of the release.
	claimed trust = "claimed"
	// proven: this controller wrote the revision.
	proven trust = "proven"
)

// seal is the controller's own data about a release. Users with write access to the
// release's namespace can't change it.
type seal struct {
	// key is nil if it doesn't exist or can't be read. Then nothing is signed.
	key []byte
	// epoch is different for each installation, so that revisions of an earlier
	// installation are invalid. It is "" if no revision was ever signed.
	epoch string
	// number is the number of the newest revision that was started.
	number int
}

// signs reports whether revisions of the release are signed.
func (s seal) signs() bool { return len(s.key) > 0 && s.epoch != "" }

// sign signs the Secret of a revision. If the release isn't signed, it removes an outdated
// signature.
func (s seal) sign(secret *unstructured.Unstructured, origin trust) {
	annotations := secret.GetAnnotations()
	delete(annotations, signatureAnnotation)
	if s.signs() {
		if annotations == nil {
			annotations = map[string]string{}
		}
		digest := payloadDigest(secret)
		annotations[signatureAnnotation] = strings.Join([]string{signatureFormat, string(origin), digest, s.mac(secret, origin, digest)}, ".")
	}
	secret.SetAnnotations(annotations)
}

// verifyMetadata verifies the metadata of a revision.
func (s seal) verifyMetadata(secret *unstructured.Unstructured) trust {
	if !s.signs() {
		return claimed
	}
	parts := strings.Split(secret.GetAnnotations()[signatureAnnotation], ".")
	if len(parts) != 4 || parts[0] != signatureFormat {
		return refused
	}
	origin := trust(parts[1])
	if !hmac.Equal([]byte(parts[3]), []byte(s.mac(secret, origin, parts[2]))) {
		return refused
	}
	return origin
}

// isPayloadValid reports whether the payload of a Secret matches its signature.
func (s seal) isPayloadValid(secret *unstructured.Unstructured) bool {
	if !s.signs() {
		return true
	}
	parts := strings.Split(secret.GetAnnotations()[signatureAnnotation], ".")
	return s.verifyMetadata(secret) != refused && parts[2] == payloadDigest(secret)
}

// mac covers all data that decisions depend on. Each part starts with its length, so that
// no part can be mistaken for another.
func (s seal) mac(secret *unstructured.Unstructured, origin trust, digest string) string {
	labels := secret.GetLabels()
	mac := hmac.New(sha256.New, s.key)
	for _, part := range []string{
		signatureFormat, s.epoch, secret.GetNamespace(), secret.GetName(), string(origin), digest,
		labels[helm.StatusLabel], labels[checksumLabel], labels[maintenanceLabel],
	} {
		_ = binary.Write(mac, binary.BigEndian, uint64(len(part))) // writing to a hash never fails
		mac.Write([]byte(part))
	}
	return hex.EncodeToString(mac.Sum(nil))
}

func payloadDigest(secret *unstructured.Unstructured) string {
	text, _, _ := unstructured.NestedString(secret.Object, "data", "release")
	data, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		data = []byte(text)
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// entry returns the release's entry in the index: "NUMBER EPOCH".
func (s seal) entry() string { return strconv.Itoa(s.number) + " " + s.epoch }

// parseSeal reverses entry.
func parseSeal(key []byte, entry string) (seal, error) {
	number, epoch, _ := strings.Cut(entry, " ")
	n, err := strconv.Atoi(number)
	if err != nil || n < 1 || epoch == "" {
		return seal{}, fmt.Errorf("wanted NUMBER EPOCH, found %q", entry)
	}
	return seal{key: key, epoch: epoch, number: n}, nil
}
