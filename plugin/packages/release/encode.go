package release

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/release/common"
	helm "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// Labels that Helm doesn't set.
const (
	checksumLabel    = "packageChecksum"
	maintenanceLabel = "maintenance"
)

// Names and labels that Helm uses.
const (
	secretPrefix = "sh.helm.release.v1."
	secretType   = "helm.sh/release.v1"
	ownerLabel   = "owner"
	ownerHelm    = "helm"
	nameLabel    = "name"
	statusLabel  = "status"
	versionLabel = "version"
)

// maxSecret is the maximum size of a Secret. maxUnpacked limits the unpacked size of a
// revision. maxClaimed is the limit for a revision without a valid signature, because
// reading a manifest takes many times its size in memory.
const (
	maxSecret   = 1 << 20
	maxUnpacked = 64 << 20
	maxClaimed  = 4 << 20
)

// nameLabelOf returns the value of the label that identifies a release. Helm refuses names
// that are too long for a label. Here they are shortened, and Helm shows such a release
// only in its list.
func nameLabelOf(release string) string {
	const most = 63
	if len(release) <= most {
		return release
	}
	sum := sha256.Sum256([]byte(release))
	return strings.TrimRight(release[:most-17], ".-_") + "-" + hex.EncodeToString(sum[:8])
}

func secretName(release string, number int) string {
	return secretPrefix + release + ".v" + strconv.Itoa(number)
}

// parseSecretName reverses secretName.
func parseSecretName(secret string) (release string, number int, ok bool) {
	rest, ok := strings.CutPrefix(secret, secretPrefix)
	at := strings.LastIndex(rest, ".v")
	if !ok || at < 1 {
		return "", 0, false
	}
	number, err := strconv.Atoi(rest[at+2:])
	return rest[:at], number, err == nil && number > 0 && secret == secretName(rest[:at], number)
}

// encode returns the Secret of a revision.
func encode(r *Revision, modified int64) (map[string]any, error) {
	data, err := pack(r)
	if err != nil {
		return nil, fmt.Errorf("record revision %d of release %s: %w", r.Number, r.Name, err)
	}
	labels := map[string]any{
		ownerLabel: ownerHelm, nameLabel: nameLabelOf(r.Name), statusLabel: string(r.Status), versionLabel: strconv.Itoa(r.Number),
		"modifiedAt":  strconv.FormatInt(modified, 10),
		checksumLabel: r.Checksum, maintenanceLabel: strconv.FormatBool(r.Maintenance),
		api.AnnotationManagedBy: api.ManagedByDeckhouse,
	}
	meta := map[string]any{"name": secretName(r.Name, r.Number), "namespace": r.Namespace, "labels": labels}
	return map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": secretType, "metadata": meta,
		"data": map[string]any{"release": base64.StdEncoding.EncodeToString(data)},
	}, nil
}

// pack encodes a revision like Helm: as base64 of gzipped JSON.
func pack(r *Revision) ([]byte, error) {
	manifest, err := manifestOf(r.Objects)
	if err != nil {
		return nil, err
	}
	hooks, err := helmHooks(r.Hooks)
	if err != nil {
		return nil, err
	}
	return packed(&helm.Release{
		Name: r.Name, Namespace: r.Namespace, Version: r.Number, Manifest: manifest, Hooks: hooks,
		ApplyMethod: string(helm.ApplyMethodServerSideApply),
		Info:        &helm.Info{FirstDeployed: r.First, LastDeployed: r.Last, Status: r.Status, Description: r.Description},
		Chart:       &helmchart.Chart{Metadata: &helmchart.Metadata{APIVersion: helmchart.APIVersionV2, Name: r.Package, Version: r.Version, AppVersion: r.Version}},
	})
}

// packed encodes a release, or a map with its fields.
func packed(release any) ([]byte, error) {
	text, err := json.Marshal(release)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err = w.Write(text); err != nil {
		return nil, err
	}
	if err = w.Close(); err != nil {
		return nil, err
	}
	data := []byte(base64.StdEncoding.EncodeToString(out.Bytes()))
	if len(data) > maxSecret {
		return nil, fmt.Errorf("the compressed revision has %d bytes, and the limit of a Secret is %d", len(data), maxSecret)
	}
	return data, nil
}

// manifestOf encodes objects as a Helm manifest.
func manifestOf(objects []object.Object) (string, error) {
	var out strings.Builder
	for _, o := range objects {
		text, err := yamlio.Encode(o.Body)
		if err != nil {
			return "", fmt.Errorf("write %s: %w", o.Ref(), err)
		}
		out.WriteString("---\n# Source: " + o.Origin.File + "\n")
		out.Write(text)
	}
	return out.String(), nil
}

func helmHooks(hooks []chart.Hook) ([]*helm.Hook, error) {
	out := make([]*helm.Hook, 0, len(hooks))
	for _, h := range hooks {
		text, err := yamlio.Encode(h.Object.Body)
		if err != nil {
			return nil, fmt.Errorf("write %s: %w", h.Object.Ref(), err)
		}
		one := &helm.Hook{
			Name: h.Object.Name(), Kind: h.Object.GVK().Kind, Path: h.Object.Origin.File, Manifest: string(text), Weight: h.Weight,
		}
		for _, e := range h.Events {
			one.Events = append(one.Events, helm.HookEvent(e))
		}
		for _, p := range h.DeletePolicies {
			one.DeletePolicies = append(one.DeletePolicies, helm.HookDeletePolicy(p))
		}
		out = append(out, one)
	}
	return out, nil
}

// outlineOf reads a revision from the metadata of its Secret. It returns nil if the Secret
// isn't a revision.
func outlineOf(secret *unstructured.Unstructured) *Revision {
	release, number, ok := parseSecretName(secret.GetName())
	if !ok {
		return nil
	}
	labels := secret.GetLabels()
	return &Revision{
		Namespace: secret.GetNamespace(), Name: release, Number: number, Status: common.Status(labels[statusLabel]),
		Checksum: labels[checksumLabel], Maintenance: labels[maintenanceLabel] == "true", stored: secret,
	}
}

// decode reads the fields of a revision that only its payload has.
func decode(secret *unstructured.Unstructured, r *Revision) error {
	data, _, _ := unstructured.NestedString(secret.Object, "data", "release")
	limit := int64(maxClaimed)
	if r.trust == proven {
		limit = maxUnpacked
	}
	stored := &helm.Release{}
	err := unpackTo(data, stored, limit)
	if err != nil {
		return fmt.Errorf("read Secret %s/%s: %w", secret.GetNamespace(), secret.GetName(), err)
	}
	r.stored, r.loaded = secret, true
	if stored.Info != nil {
		r.Description, r.First, r.Last = stored.Info.Description, stored.Info.FirstDeployed, stored.Info.LastDeployed
	}
	if stored.Chart != nil && stored.Chart.Metadata != nil {
		r.Package, r.Version = stored.Chart.Metadata.Name, stored.Chart.Metadata.Version
	}
	r.Objects, r.Unread = objectsOf(stored.Manifest, "the manifest of revision "+strconv.Itoa(r.Number))
	for _, h := range stored.Hooks {
		if h == nil {
			continue
		}
		hooks, unread := chartHooks(h)
		r.Hooks = append(r.Hooks, hooks...)
		if len(r.Unread) < mostUnread*100 {
			r.Unread += unread
		}
	}
	return nil
}

// objectsOf reads a manifest, and names the documents that aren't objects. An unreadable document
// must not block the whole release.
func objectsOf(manifest, name string) (objects []object.Object, unread string) {
	r := &yamlio.Reader{File: name, Dialect: yamlio.Released}
	set, _ := r.Objects([]byte(manifest), nil)
	faults := slices.CompactFunc(r.Faults, func(a, b yamlio.Finding) bool { return a.Document == b.Document })
	for i, f := range faults {
		if i == mostUnread {
			return set.Objects, unread + fmt.Sprintf("and %d more; ", len(faults)-i)
		}
		unread += fmt.Sprintf("%s, document %d isn't an object; ", name, max(f.Document, 1))
	}
	return set.Objects, unread
}

// mostUnread limits how many unreadable documents a message names.
const mostUnread = 5

// remark changes the status and description of a stored revision and nothing else.
// Revisions by Helm also have a chart and values, which Helm needs for a rollback.
func remark(secret *unstructured.Unstructured, status common.Status, description string, modified int64) (*unstructured.Unstructured, error) {
	data, _, _ := unstructured.NestedString(secret.Object, "data", "release")
	stored := map[string]any{}
	if err := unpackTo(data, &stored, maxUnpacked); err != nil {
		return nil, err
	}
	info, _ := stored["info"].(map[string]any)
	if info == nil {
		info = map[string]any{}
		stored["info"] = info
	}
	info["status"], info["description"] = string(status), description
	again, err := packed(stored)
	if err != nil {
		return nil, err
	}
	out := secret.DeepCopy()
	labels := out.GetLabels()
	if labels == nil {
		labels = map[string]string{}
	}
	labels[statusLabel], labels["modifiedAt"] = string(status), strconv.FormatInt(modified, 10)
	out.SetLabels(labels)
	out.SetManagedFields(nil)
	return out, unstructured.SetNestedField(out.Object, base64.StdEncoding.EncodeToString(again), "data", "release")
}

// unpackTo reverses packed. It decodes at most limit bytes into a release or a map. Numbers
// in a map keep all their digits. Errors don't contain any of the decoded values.
func unpackTo(data string, stored any, limit int64) error {
	raw, err := base64.StdEncoding.DecodeString(data)
	if err == nil {
		raw, err = base64.StdEncoding.DecodeString(string(raw))
	}
	if err != nil || len(raw) == 0 {
		return errors.New("wanted a Helm release, found invalid base64")
	}
	text := io.Reader(bytes.NewReader(raw))
	if bytes.HasPrefix(raw, []byte{0x1f, 0x8b}) {
		if text, err = gzip.NewReader(text); err != nil {
			return fmt.Errorf("unpack the release: %w", err)
		}
	}
	limited := &io.LimitedReader{R: text, N: limit}
	decoder := json.NewDecoder(limited)
	decoder.UseNumber()
	if err := decoder.Decode(stored); err != nil {
		if limited.N == 0 {
			return fmt.Errorf("the release is larger than %d MiB", limit>>20)
		}
		return errors.New("wanted a Helm release, found other content")
	}
	return nil
}

func chartHooks(h *helm.Hook) (hooks []chart.Hook, unread string) {
	objects, unread := objectsOf(h.Manifest, "hook "+h.Name)
	for _, o := range objects {
		o.Origin.File = h.Path
		one := chart.Hook{Object: o, Weight: h.Weight}
		for _, e := range h.Events {
			one.Events = append(one.Events, chart.Event(e))
		}
		for _, p := range h.DeletePolicies {
			one.DeletePolicies = append(one.DeletePolicies, chart.DeletePolicy(p))
		}
		if len(one.DeletePolicies) == 0 {
			one.DeletePolicies = []chart.DeletePolicy{chart.BeforeCreation}
		}
		hooks = append(hooks, one)
	}
	return hooks, unread
}
