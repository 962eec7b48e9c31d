package release

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/release/common"
	helmrelease "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Labels that Helm doesn't set.
const (
	checksumLabel    = "packageChecksum"
	maintenanceLabel = "maintenance"
	// devLabel marks a revision of "packages dev".
	devLabel = "packages.tazuna.pepabo.com/dev"
)

// maxUnsignedBytes limits the unpacked size of a revision without a valid signature, because
// reading a manifest takes many times its size in memory.
const maxUnsignedBytes = 4 << 20

// nameLabelOf returns the value of the label that identifies a release. Helm refuses names
// that are too long for a label. Here they are shortened, and Helm shows such a release
// only in its list.
func nameLabelOf(release string) string {
	const maxLength = 63
	if len(release) <= maxLength {
		return release
	}
	sum := sha256.Sum256([]byte(release))
	return strings.TrimRight(release[:maxLength-17], ".-_") + "-" + hex.EncodeToString(sum[:8])
}

func secretName(release string, number int) string {
	return helm.SecretPrefix + release + ".v" + strconv.Itoa(number)
}

// parseSecretName reverses secretName.
func parseSecretName(secret string) (release string, number int, ok bool) {
	rest, ok := strings.CutPrefix(secret, helm.SecretPrefix)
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
		helm.OwnerLabel: helm.Owner, helm.NameLabel: nameLabelOf(r.Name), helm.StatusLabel: string(r.Status), helm.VersionLabel: strconv.Itoa(r.Number),
		"modifiedAt":  strconv.FormatInt(modified, 10),
		checksumLabel: r.Checksum, maintenanceLabel: strconv.FormatBool(r.Maintenance),
		api.AnnotationManagedBy: api.ManagedByDeckhouse,
	}
	if r.isDev {
		labels[devLabel] = "true"
	}
	meta := map[string]any{"name": secretName(r.Name, r.Number), "namespace": r.Namespace, "labels": labels}
	return map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": helm.SecretType, "metadata": meta,
		"data": map[string]any{"release": data},
	}, nil
}

// pack encodes a revision like Helm: as base64 of gzipped JSON.
func pack(r *Revision) (string, error) {
	manifest, err := manifestOf(r.Objects)
	if err != nil {
		return "", err
	}
	hooks, err := helmHooks(r.Hooks)
	if err != nil {
		return "", err
	}
	return helm.Encode(&helmrelease.Release{
		Name:        r.Name,
		Namespace:   r.Namespace,
		Version:     r.Number,
		Manifest:    manifest,
		Hooks:       hooks,
		ApplyMethod: string(helmrelease.ApplyMethodServerSideApply),
		Info: &helmrelease.Info{
			FirstDeployed: r.First,
			LastDeployed:  r.Last,
			Status:        r.Status,
			Description:   r.Description,
		},
		Chart: &helmchart.Chart{Metadata: &helmchart.Metadata{
			APIVersion: helmchart.APIVersionV2,
			Name:       r.Package,
			Version:    r.Version,
			AppVersion: r.Version,
		}},
	})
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

func helmHooks(hooks []helm.Hook) ([]*helmrelease.Hook, error) {
	out := make([]*helmrelease.Hook, 0, len(hooks))
	for _, h := range hooks {
		text, err := yamlio.Encode(h.Object.Body)
		if err != nil {
			return nil, fmt.Errorf("write %s: %w", h.Object.Ref(), err)
		}
		one := &helmrelease.Hook{
			Name:     h.Object.Name(),
			Kind:     h.Object.GVK().Kind,
			Path:     h.Object.Origin.File,
			Manifest: string(text),
			Weight:   h.Weight,
		}
		for _, e := range h.Events {
			one.Events = append(one.Events, helmrelease.HookEvent(e))
		}
		for _, p := range h.DeletePolicies {
			one.DeletePolicies = append(one.DeletePolicies, helmrelease.HookDeletePolicy(p))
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
		Namespace:   secret.GetNamespace(),
		Name:        release,
		Number:      number,
		Status:      common.Status(labels[helm.StatusLabel]),
		Checksum:    labels[checksumLabel],
		Maintenance: labels[maintenanceLabel] == "true",
		stored:      secret,
		rendering:   readRendering(secret),
	}
}

// decode reads the fields of a revision that only its payload has.
func decode(secret *unstructured.Unstructured, r *Revision) error {
	limit := int64(maxUnsignedBytes)
	if r.trust == proven {
		limit = helm.MaxReleaseBytes
	}
	stored := &helmrelease.Release{}
	err := helm.Decode(secret.Object, stored, limit)
	if err != nil {
		return fmt.Errorf("read Secret %s/%s: %w", secret.GetNamespace(), secret.GetName(), err)
	}
	r.stored = secret
	r.loaded = true
	if stored.Info != nil {
		r.Description = stored.Info.Description
		r.First = stored.Info.FirstDeployed
		r.Last = stored.Info.LastDeployed
	}
	if stored.Chart != nil && stored.Chart.Metadata != nil {
		r.Package = stored.Chart.Metadata.Name
		r.Version = stored.Chart.Metadata.Version
	}
	r.Objects, r.Unread = helm.ReadManifest(stored.Manifest, "the manifest of revision "+strconv.Itoa(r.Number))
	for _, h := range stored.Hooks {
		if h == nil {
			continue
		}
		hooks, unread := chartHooks(h)
		r.Hooks = append(r.Hooks, hooks...)
		if len(r.Unread) < maxUnreadBytes {
			r.Unread += unread
		}
	}
	return nil
}

// maxUnreadBytes limits the message about unreadable hooks.
const maxUnreadBytes = 500

// setStatus changes the status and description of a stored revision and nothing else.
// Revisions by Helm also have a chart and values, which Helm needs for a rollback.
func setStatus(
	secret *unstructured.Unstructured, status common.Status, description string, modified int64,
) (*unstructured.Unstructured, error) {
	stored := map[string]any{}
	if err := helm.Decode(secret.Object, &stored, helm.MaxReleaseBytes); err != nil {
		return nil, err
	}
	info, _ := stored["info"].(map[string]any)
	if info == nil {
		info = map[string]any{}
		stored["info"] = info
	}
	info["status"] = string(status)
	info["description"] = description
	again, err := helm.Encode(stored)
	if err != nil {
		return nil, err
	}
	out := secret.DeepCopy()
	labels := out.GetLabels()
	if labels == nil {
		labels = map[string]string{}
	}
	labels[helm.StatusLabel] = string(status)
	labels["modifiedAt"] = strconv.FormatInt(modified, 10)
	out.SetLabels(labels)
	out.SetManagedFields(nil)
	return out, unstructured.SetNestedField(out.Object, again, "data", "release")
}

func chartHooks(h *helmrelease.Hook) (hooks []helm.Hook, unread string) {
	objects, unread := helm.ReadManifest(h.Manifest, "hook "+h.Name)
	for _, o := range objects {
		o.Origin.File = h.Path
		one := helm.Hook{Object: o, Weight: h.Weight}
		for _, e := range h.Events {
			one.Events = append(one.Events, helm.Event(e))
		}
		for _, p := range h.DeletePolicies {
			one.DeletePolicies = append(one.DeletePolicies, helm.DeletePolicy(p))
		}
		if len(one.DeletePolicies) == 0 {
			one.DeletePolicies = []helm.DeletePolicy{helm.BeforeCreation}
		}
		hooks = append(hooks, one)
	}
	return hooks, unread
}
