package lint

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func portableHooks(p *Package, found func(report.Severity, string, string)) {
	for _, h := range p.Hooks {
		if h.Kind == hook.Shell || path.Ext(h.File) != "" {
			found(report.Warning, h.File, `Deckhouse doesn't run this hook: use a file without an extension that answers "hook list" and "hook config"`)
		}
	}
	for _, file := range p.UnlistedHooks {
		found(report.Note, file, `Deckhouse skips this program: for "hook list", it must print "Found N items", with at least one hook`)
	}
}

// blindHooks finds hooks without bindings, and kubernetes bindings that can never match an object.
func blindHooks(p *Package, found func(report.Severity, string, string)) {
	for _, h := range p.Hooks {
		if len(h.Config.Orders)+len(h.Config.Schedules)+len(h.Config.Kubernetes) == 0 {
			found(report.Warning, h.File, fmt.Sprintf("hook %q has no bindings, so it never runs", h.Name))
		}
		for _, k := range h.Config.Kubernetes {
			why := explainBlindBinding(p, &h.Config, k)
			if why != "" {
				found(report.Warning, h.File, fmt.Sprintf("binding %q never shows the hook an object: %s", k.Name, why))
			}
		}
	}
}

func explainBlindBinding(p *Package, c *binding.Config, k binding.Kubernetes) string {
	switch {
	case !k.KeepFullObjects && k.Filter == nil:
		return "keepFullObjectsInMemory is false, and there is no jqFilter"
	case !isDelivered(c, k):
		return "it runs neither on events nor on synchronization, and no includeSnapshotsFrom names it"
	case isMisspelt(k):
		return fmt.Sprintf("%s has no kind %s", k.APIVersion, k.Kind)
	}
	for _, f := range k.Fields {
		selectsNamespace := f.Field == "metadata.namespace" && f.Equal
		hasFixedNamespaces := len(k.Namespaces) > 0 && k.NamespaceLabels == nil
		if selectsNamespace && hasFixedNamespaces && !slices.Contains(k.Namespaces, f.Value) {
			return "its fieldSelector names a namespace that the hook can't read"
		}
	}
	for _, o := range p.Objects {
		if len(k.Names) == 1 && strings.EqualFold(o.GVK().Kind, k.Kind) && o.Name() == "d8a-"+p.Instance+"-"+k.Names[0] {
			return fmt.Sprintf("it selects the name %s, but the package creates %s", k.Names[0], o.Name())
		}
	}
	return ""
}

// isDelivered reports whether any run of the hook gets the objects of a binding.
func isDelivered(c *binding.Config, k binding.Kubernetes) bool {
	for stage := range c.Orders {
		if stage != binding.OnStartup {
			return true
		}
	}
	return slices.ContainsFunc(c.Schedules, func(s binding.Schedule) bool {
		return slices.Contains(c.Snapshots(s.IncludeSnapshotsFrom, s.Group), k.Name)
	}) || slices.ContainsFunc(c.Kubernetes, func(other binding.Kubernetes) bool {
		runs := other.OnSynchronization || len(other.Events) > 0
		return runs &&
			(other.Name == k.Name || slices.Contains(c.Snapshots(other.IncludeSnapshotsFrom, other.Group), k.Name))
	})
}

// isMisspelt reports whether a built-in API lacks the kind. A word in lower case may be a short name.
func isMisspelt(k binding.Kubernetes) bool {
	gv, err := schema.ParseGroupVersion(k.APIVersion)
	if err != nil || !scheme.Scheme.IsVersionRegistered(gv) || k.Kind == strings.ToLower(k.Kind) {
		return false
	}
	for kind := range scheme.Scheme.KnownTypes(gv) {
		plural, _ := meta.UnsafeGuessKindToResource(gv.WithKind(kind))
		if strings.EqualFold(kind, k.Kind) || strings.EqualFold(plural.Resource, k.Kind) {
			return false
		}
	}
	return true
}
