package helm

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Helm stores each revision of a release in a Secret with this type, prefix of the name, and labels.
const (
	SecretType   = "helm.sh/release.v1"
	SecretPrefix = "sh.helm.release.v1."
	OwnerLabel   = "owner"
	Owner        = "helm"
	NameLabel    = "name"
	StatusLabel  = "status"
	VersionLabel = "version"
)

// Deployed is the status of the revision that Helm has last completed.
const Deployed = "deployed"

const (
	// MaxReleaseBytes limits the size of an unpacked revision.
	MaxReleaseBytes = 64 << 20
	maxSecretBytes  = 1 << 20
	// maxUnreadDocuments limits the documents that a message names.
	maxUnreadDocuments = 5
)

// Encode returns the value of data.release in the Secret of a revision. release is Helm's type, or
// a map with its fields.
func Encode(release any) (string, error) {
	text, err := json.Marshal(release)
	if err != nil {
		return "", err
	}
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return "", err
	}
	_, err = w.Write(text)
	if err := errors.Join(err, w.Close()); err != nil {
		return "", err
	}
	data := base64.StdEncoding.AppendEncode(nil, packed.Bytes())
	if len(data) > maxSecretBytes {
		return "", fmt.Errorf("the compressed revision has %d bytes, and the limit of a Secret is %d",
			len(data), maxSecretBytes)
	}
	return base64.StdEncoding.EncodeToString(data), nil
}

// Decode reads the revision in a Secret or ConfigMap into Helm's type or a map. It unpacks at most
// maxBytes. Numbers in a map keep all their digits. Errors don't contain any of the decoded values.
func Decode(stored map[string]any, release any, maxBytes int64) error {
	data, _ := object.Field(stored, "data", "release").(string)
	packed, err := base64.StdEncoding.DecodeString(data)
	if err == nil && stored["kind"] != "ConfigMap" {
		packed, err = base64.StdEncoding.DecodeString(string(packed)) // Helm and the API both encode it
	}
	if err != nil || len(packed) == 0 {
		return errors.New("wanted a Helm release, found invalid base64")
	}
	text := io.Reader(bytes.NewReader(packed))
	if bytes.HasPrefix(packed, []byte{0x1f, 0x8b}) {
		text, err = gzip.NewReader(text)
		if err != nil {
			return fmt.Errorf("unpack the release: %w", err)
		}
	}
	limited := &io.LimitedReader{R: text, N: maxBytes}
	decoder := json.NewDecoder(limited)
	decoder.UseNumber()
	if err := decoder.Decode(release); err != nil {
		if limited.N == 0 {
			return fmt.Errorf("the release is larger than %d MiB", maxBytes>>20)
		}
		return errors.New("wanted a Helm release, found other content")
	}
	return nil
}

// ReadManifest returns the objects in the manifest of a revision. unread names the documents that
// aren't objects, each followed by a semicolon. name describes the manifest.
func ReadManifest(manifest, name string) (objects []object.Object, unread string) {
	r := &yamlio.Reader{File: name, Dialect: yamlio.Released}
	set, _ := r.Objects([]byte(manifest), nil)
	faults := slices.CompactFunc(r.Faults, func(a, b yamlio.Finding) bool { return a.Document == b.Document })
	for i, f := range faults {
		if i == maxUnreadDocuments {
			return set.Objects, unread + fmt.Sprintf("and %d more; ", len(faults)-i)
		}
		unread += fmt.Sprintf("%s, document %d isn't an object; ", name, max(f.Document, 1))
	}
	return set.Objects, unread
}
