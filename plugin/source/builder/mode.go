package builder

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// History knows how the releases of a manifest were rendered before. Its methods are called
// concurrently.
type History interface {
	// Revision returns the revision that a release has with r.Inputs. It is 1 for an installation.
	// known is false if no earlier rendering is recorded.
	Revision(r Release) (revision int, known bool)
	// Exists reports whether a release is installed. r.Objects has its objects.
	Exists(ctx context.Context, r Release) (bool, error)
	// HelmRevision returns the last revision that Helm has stored, which the next one must follow. It
	// is 0 without such a revision, or if Revision repeats an earlier rendering.
	HelmRevision(ctx context.Context, r Release) (int, error)
	// Owns reports whether a live object is one that Helm would have marked as part of the release.
	Owns(release helm.Key, live map[string]any) bool
	// HasWritten reports whether a live object belongs to the release or to its hooks, or has stayed after it.
	HasWritten(release helm.Key, live map[string]any) bool
	// FindApplied returns an object as the record has it, or nil.
	FindApplied(ref object.Ref) map[string]any
	// ListWorkloads returns the recorded workloads of the release. It is empty if the record has further releases.
	ListWorkloads(release helm.Key) []object.Ref
	// HasOtherInputs reports whether the last apply had another chart or other values than r.Inputs, or is unknown.
	HasOtherInputs(r Release) bool
}

// InstallOnly is a part of a release that its chart renders only for an installation. Once the
// release exists, the cluster decides about it.
type InstallOnly struct {
	Ref object.Ref
	// Paths has the fields, by keys and by indexes of lists. It is empty for a complete object that
	// an upgrade doesn't render.
	Paths [][]any
}

// modes renders one release as an installation and as an upgrade.
type modes struct {
	Builder
	release    release
	chart      *chart.Chart
	request    chart.Request
	renderings *chart.Renderings
	// skipsSamples is set for a rendering that is only compared with another one.
	skipsSamples bool
}

// withRequest forgets the earlier renderings.
func (m modes) withRequest(r chart.Request) modes {
	m.request = r
	m.renderings = m.chart.NewRenderings(r)
	return m
}

func (m modes) withoutSamples() modes {
	m.skipsSamples = true
	return m
}

// render renders the release as Helm would: as an upgrade if the History gives it a further
// revision. Unchanged releases keep their mode, since a second run must not change anything.
func (m modes) render(ctx context.Context) (content, error) {
	inputs, err := m.chart.Digest(m.release.values)
	if err != nil {
		return content{}, err
	}
	if m.HelmUpgrade != nil {
		return m.renderAs(ctx, m.HelmUpgrade.Revision, m.HelmUpgrade.Revision > 1, inputs)
	}
	if m.History == nil {
		return m.renderWithoutHistory(ctx, inputs)
	}
	of := Release{Name: m.release.name, Namespace: m.release.namespace, Inputs: inputs}
	revision, known := m.History.Revision(of)
	if !m.asksForMode() {
		return m.renderAs(ctx, revision, revision > 1, inputs)
	}
	if !known { // only live objects show whether the release exists
		install, err := m.renderAs(ctx, 1, false, inputs)
		if err == nil {
			of = install.releases[0]
		}
		exists, readErr := m.History.Exists(ctx, of)
		if readErr != nil {
			return content{}, readErr
		}
		if !exists {
			return install, err
		}
		revision = max(revision, 2)
	}
	stored, err := m.History.HelmRevision(ctx, of)
	if err != nil {
		return content{}, err
	}
	all, err := m.renderExisting(ctx, max(revision, stored+1), inputs)
	if err != nil {
		return content{}, err
	}
	all.releases[0].ReadsMode = true
	all.releases[0].FindRevisionUsers = m.newRevisionSearch(all.releases[0].Revision)
	return all, nil
}

// renderWithoutHistory renders an installation. A comparison of files also gets the hooks of an upgrade.
func (m modes) renderWithoutHistory(ctx context.Context, inputs string) (content, error) {
	install, err := m.renderAs(ctx, 1, false, inputs)
	if err != nil {
		return content{}, err
	}
	if !m.Constants || !m.asksForMode() {
		return install, nil
	}
	mayHaveHooks := len(install.releases[0].Hooks) > 0 || m.mentionsAny(helm.HookAnnotation)
	if !mayHaveHooks {
		return install, nil
	}
	upgrade, upgradeErr := m.renderAs(ctx, 2, true, inputs)
	if upgradeErr != nil { // many charts need lookup to find their passwords
		install.Warnings = append(install.Warnings, object.Warning{
			Text: "release " + m.release.name + ": the chart can't render an upgrade without a cluster, so its hooks are those of an installation",
		})
		return install, ctx.Err()
	}
	install.releases[0].UpgradeHooks = append([]helm.Hook{}, upgrade.releases[0].Hooks...)
	return install, nil
}

// asksForMode reports whether the chart can render something else for an upgrade.
func (m modes) asksForMode() bool {
	return m.mentionsAny("IsUpgrade", "IsInstall") || m.asksForRevision()
}

func (m modes) asksForRevision() bool { return m.mentionsAny(".Revision", `"Revision"`) }

func (m modes) mentionsAny(words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return m.chart.Mentions(word, m.release.values) })
}

// renderExisting renders a release that exists, and determines its install-only objects.
func (m modes) renderExisting(ctx context.Context, revision int, inputs string) (content, error) {
	isUpgrade := revision > 1
	all, err := m.renderAs(ctx, revision, isUpgrade, inputs)
	if err != nil {
		return content{}, err
	}
	of := &all.releases[0]
	of.Exists = true
	other, otherErr := m.withoutSamples().renderAs(ctx, revision, !isUpgrade, inputs)
	switch {
	case isUpgrade && otherErr != nil:
		of.Unanswered = append(of.Unanswered, fmt.Sprintf("can't determine the objects that the chart only renders at installation: %v",
			otherErr))
	case isUpgrade:
		of.InstallOnly = objectsOfInstall(other.Objects, all.Objects)
	case otherErr == nil: // a chart can refuse to be upgraded with these values
		all.leaveInstallOnly(other)
		of.UpgradeImages = ListImageNames([]Result{{Objects: other.Objects, Releases: other.releases}})
	}
	return all, nil
}

// renderAs renders the release in one mode.
func (m modes) renderAs(ctx context.Context, revision int, upgrade bool, inputs string) (content, error) {
	m.request.Release.Revision = revision
	m.request.Release.Upgrade = upgrade
	result, err := m.renderWanted(ctx)
	if err != nil {
		return content{}, err
	}
	hookSamples := m.compareSamples(ctx, result, inputs)
	all := m.toContent(m.release, result)
	all.releases[0].Revision = revision
	all.releases[0].Inputs = inputs
	all.releases[0].HookSamples = hookSamples
	all.releases[0].MayGainUpgradeHooks = !upgrade && m.asksForMode() && m.mentionsAny(string(helm.PreUpgrade), string(helm.PostUpgrade))
	return all, nil
}

// leaveInstallOnly removes the objects that an upgrade doesn't render. The cluster also decides
// about fields that an upgrade doesn't render.
func (c *content) leaveInstallOnly(upgrade content) {
	others := byRef(upgrade.Objects)
	c.releases[0].InstallOnly = slices.Concat(objectsOfInstall(c.Objects, upgrade.Objects), fieldsOfInstall(c.Objects, others))
	c.Objects = slices.DeleteFunc(c.Objects, func(o object.Object) bool { return others[o.Ref()] == nil })
}

// objectsOfInstall returns the objects that an upgrade doesn't render.
func objectsOfInstall(install, upgrade []object.Object) []InstallOnly {
	var all []InstallOnly
	others := byRef(upgrade)
	for _, o := range install {
		if others[o.Ref()] == nil {
			all = append(all, InstallOnly{Ref: o.Ref()})
		}
	}
	return all
}

// fieldsOfInstall returns the fields that an upgrade doesn't render in objects that it renders.
func fieldsOfInstall(install []object.Object, upgrade map[object.Ref]map[string]any) []InstallOnly {
	var all []InstallOnly
	for _, o := range install {
		other := upgrade[o.Ref()]
		if other != nil && !object.Equal(o.Body, other) {
			paths := missingFields(o.Body, other, nil)
			if len(paths) > 0 {
				all = append(all, InstallOnly{Ref: o.Ref(), Paths: paths})
			}
		}
	}
	return all
}

func byRef(objects []object.Object) map[object.Ref]map[string]any {
	all := make(map[object.Ref]map[string]any, len(objects))
	for _, o := range objects {
		all[o.Ref()] = o.Body
	}
	return all
}

// missingFields returns the paths of fields that only the first value has. Lists of different
// lengths can't be compared.
func missingFields(v, other any, at []any) [][]any {
	var all [][]any
	switch v := v.(type) {
	case map[string]any:
		others, isMap := other.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(v)) {
			path := append(slices.Clip(at), key)
			if value, both := others[key]; both {
				all = append(all, missingFields(v[key], value, path)...)
			} else if isMap {
				all = append(all, path)
			}
		}
	case []any:
		others, _ := other.([]any)
		for i := range v {
			if len(others) == len(v) {
				all = append(all, missingFields(v[i], others[i], append(slices.Clip(at), i))...)
			}
		}
	}
	return all
}

// findOmittedSecrets returns the Secrets that the chart leaves out only because lookup has found them.
// It renders the chart again without these Secrets.
func (m modes) findOmittedSecrets(
	ctx context.Context, found []object.Ref, rendered []object.Object,
) (omitted []InstallOnly) {
	has := func(objects []object.Object, ref object.Ref) bool {
		return slices.ContainsFunc(objects, func(o object.Object) bool {
			return o.GVK().Kind == ref.Kind && o.Name() == ref.Name
		})
	}
	found = slices.DeleteFunc(found, func(ref object.Ref) bool { return has(rendered, ref) })
	if len(found) == 0 || m.HelmUpgrade != nil { // Helm deletes them
		return nil
	}
	request := m.request
	request.Lookup = func(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
		if slices.Contains(found, object.Ref{Kind: kind, Namespace: namespace, Name: name}) {
			return map[string]any{}, nil
		}
		return m.request.Lookup(ctx, apiVersion, kind, namespace, name)
	}
	without, err := m.withRequest(request).withoutSamples().render(ctx)
	for _, ref := range found {
		if err == nil && has(without.Objects, ref) { // a chart that fails without the Secret doesn't create it
			omitted = append(omitted, InstallOnly{Ref: ref})
		}
	}
	return omitted
}
