package plan

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// SettingsSchemas finds the secret settings of Applications in the schemas that the cluster publishes. It reads
// each version of a package once, and is safe for concurrent use.
type SettingsSchemas struct {
	Cluster  pods.Client
	versions cluster.Cache[string, *unstructured.Unstructured]
}

// FindSecrets returns the rules for the secret settings of an Application. isKnown is false if more may be secret.
func (s *SettingsSchemas) FindSecrets(ctx context.Context, app map[string]any) (_ []mask.Rule, isKnown bool) {
	spec := fields.MapAt(app, "spec")
	if len(fields.MapAt(spec, "settings")) == 0 {
		return nil, true
	}
	name := kinds.ReadRepository(app).Name + "-" + fields.TextAt(spec, "packageName") + "-" + kinds.ReadPackageVersion(app)
	version, err := s.versions.Get(name, func() (*unstructured.Unstructured, error) {
		gv := object.GVKOf(app).GroupVersion()
		mapping := cluster.Mapping{
			GVK: gv.WithKind("ApplicationPackageVersion"),
			GVR: gv.WithResource("applicationpackageversions"),
		}
		return s.Cluster.Get(ctx, mapping, "", name)
	})
	if err != nil {
		return nil, false
	}
	schemas := fields.MapAt(version.Object, "status", "packageSchemas")
	published := fields.MapAt(schemas, "settingsSchema", "openAPIV3Schema")
	paths := mask.FindBySchema(published)
	format, _ := spec["settingsVersion"].(int64)
	isConverted := int(max(format, 1)) <= len(fields.MapsAt(schemas, "settingsConversions")) // a secret may still have its old name
	return hideSettings(paths), published != nil && (!isConverted || len(paths) == 0)
}

// WithMasking limits the masking of an Application to the settings that its schema marks.
func (s *SettingsSchemas) WithMasking(ctx context.Context, o Object) Object {
	if !kinds.IsApplication(o.Ref) {
		return o
	}
	desired, knowsDesired := s.FindSecrets(ctx, o.Desired.Body)
	live, knowsLive := s.FindSecrets(ctx, o.Live)
	o.Masking.Recorded = slices.Concat(o.Masking.Recorded, desired, live)
	o.Masking.KnowsSettings = knowsDesired && knowsLive
	if !o.Masking.KnowsSettings && o.Op != OpNone {
		o.AddFinding(Note(TypeSecret, "all strings of its settings are masked, because their schema can't be read"))
	}
	return o
}

// hideUnknownSettings selects all strings in the settings of an Application, unless their schema is known.
func (o *Object) hideUnknownSettings() []mask.Rule {
	if o.Masking.KnowsSettings || !kinds.IsApplication(o.Ref) {
		return nil
	}
	var paths []object.Path
	for _, body := range []map[string]any{o.Desired.Body, o.Live, o.Diff.Before} {
		for _, field := range mask.SettingsFields() {
			paths = append(paths, mask.FindTexts(field.In(body))...)
		}
	}
	return hideSettings(paths)
}

// ListSettingTexts returns the paths of all strings in the settings of an Application.
func ListSettingTexts(app map[string]any) (paths []object.Path) {
	for _, field := range mask.SettingsFields() {
		for _, path := range mask.FindTexts(field.In(app)) {
			paths = append(paths, slices.Concat(field, path))
		}
	}
	return paths
}

func hideSettings(paths []object.Path) []mask.Rule {
	var all []object.Path
	for _, field := range mask.SettingsFields() {
		for _, path := range paths {
			all = append(all, slices.Concat(field, path))
		}
	}
	return mask.HidePaths(object.Ref{Group: kinds.Application.Group, Kind: kinds.Application.Kind}, all)
}
