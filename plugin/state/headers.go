package state

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// Header has the facts about a record that the metadata of its ConfigMap shows. For a record of
// format 3, the environment is that of a run, so reading it may find no record.
type Header struct {
	Address
	Project string
	Created time.Time
	// The other fields are those of the Record.
	IsInstallation, IsUnclear bool
	DefaultNamespace          string
	NamespaceOrigin           NamespaceOrigin
	Namespaces                []string
	// HasPreviewNamespace is set if the record has created a Namespace as a preview.
	HasPreviewNamespace bool
	// TypedNamespaces are those of the record's last run.
	TypedNamespaces []string
}

// Header returns the facts that select the record.
func (r *Record) Header() Header {
	return Header{
		Address:          r.Address(),
		Project:          r.Project,
		IsInstallation:   r.IsInstallation,
		IsUnclear:        r.IsUnclear,
		DefaultNamespace: r.DefaultNamespace,
		NamespaceOrigin:  r.NamespaceOrigin,
		Namespaces:       r.Namespaces(),
		TypedNamespaces:  r.LastRun.TypedNamespaces,

		HasPreviewNamespace: hasPreview(r.CreatedNamespaces),
	}
}

// listHeaders returns the headers of all records in the cluster, sorted. It sends one request.
func (s *Store) listHeaders(ctx context.Context) ([]Header, error) {
	options := cluster.ListOptions{Namespace: s.RecordNamespace.String(), MetadataOnly: true}
	if s.RecordNamespace != "" { // only records of the original tool lack the label
		options.LabelSelector = ParentIDLabel
	}
	list, err := s.Client.List(ctx, configMaps(), options)
	if err != nil {
		return nil, fmt.Errorf("listing records: %w", err)
	}
	return s.RecordNamespace.readHeaders(list), nil
}

// ListOtherNamespaces returns the headers of the records outside the store's RecordNamespace, with one request. It
// looks in one namespace, or in all if namespace is empty.
func (s *Store) ListOtherNamespaces(ctx context.Context, namespace string) ([]Header, error) {
	list, err := s.Client.List(ctx, configMaps(), cluster.ListOptions{
		Namespace:     namespace,
		LabelSelector: ParentIDLabel,
		MetadataOnly:  true,
	})
	if err != nil {
		return nil, fmt.Errorf("list the records in other namespaces: %w", err)
	}
	byNamespace := map[RecordNamespace][]*unstructured.Unstructured{}
	for _, u := range list {
		recordNamespace := NewRecordNamespace(u.GetNamespace())
		byNamespace[recordNamespace] = append(byNamespace[recordNamespace], u)
	}
	delete(byNamespace, s.RecordNamespace)
	var all []Header
	for _, recordNamespace := range slices.Sorted(maps.Keys(byNamespace)) {
		all = append(all, recordNamespace.readHeaders(byNamespace[recordNamespace])...)
	}
	return all, nil
}

// readHeaders returns the sorted headers in the ConfigMaps of one namespace.
func (n RecordNamespace) readHeaders(list []*unstructured.Unstructured) []Header {
	var all []Header
	for name, parts := range sortByRecord(list) {
		first := parts[0]
		manifest := cmp.Or(first.GetAnnotations()[AnnotationRecordOf], name)
		for _, qualifier := range listEnvironments(first) {
			all = append(all, newHeader(n.newAddress(manifest, qualifier, name), first))
		}
	}
	slices.SortFunc(all, func(a, b Header) int { return compareAddresses(a.Address, b.Address) })
	return all
}

func newHeader(at Address, first *unstructured.Unstructured) Header {
	annotations := first.GetAnnotations()
	h := Header{
		Address:          at,
		Project:          readProject(first),
		Created:          first.GetCreationTimestamp().Time,
		IsInstallation:   annotations[AnnotationInstallation] == "true",
		DefaultNamespace: annotations[AnnotationDefaultNamespace],
		NamespaceOrigin:  NamespaceOrigin(annotations[AnnotationNamespaceOrigin]),
		TypedNamespaces:  lastRun(first).TypedNamespaces,
	}
	h.HasPreviewNamespace = hasPreview(decodeCreatedNamespaces(annotations[AnnotationCreatedNamespaces]))
	text := annotations[NamespacesAnnotation]
	if text != "" {
		h.Namespaces = strings.Split(text, ",")
	}
	if at.RecordNamespace != "" || h.DefaultNamespace == Namespace { // the annotation omits the record's own namespace
		h.Namespaces = append(h.Namespaces, at.RecordNamespace.String())
	}
	return h
}

// sortByRecord returns the ConfigMaps of each stored name, beginning with the first part.
func sortByRecord(list []*unstructured.Unstructured) map[string][]*unstructured.Unstructured {
	found := map[string][]*unstructured.Unstructured{}
	for _, u := range list {
		base, _, ok := splitShardName(u.GetName())
		name, hasPrefix := strings.CutPrefix(base, statePrefix)
		name = cmp.Or(u.GetAnnotations()[AnnotationManifest], name)
		if ok && hasPrefix && ValidateManifest(name) == nil {
			found[name] = append(found[name], u)
		}
	}
	for _, parts := range found {
		slices.SortFunc(parts, func(a, b *unstructured.Unstructured) int {
			return cmp.Compare(a.GetName(), b.GetName())
		})
	}
	return found
}

// listEnvironments returns the environments that the annotations of a first ConfigMap name, or else "".
func listEnvironments(first *unstructured.Unstructured) []string {
	if qualifier, ok := findSoleEnvironment(first); ok {
		return []string{qualifier}
	}
	names := sets.KeySet(readFacts(first))
	last := lastRun(first)
	if last.Format < currentFormat {
		for _, run := range last.listRuns() {
			if run.Environment != "" && (run.Operation != "destroy" || run.Result != ResultDone) {
				names.Insert(run.Environment)
			}
		}
	}
	if qualifier := first.GetAnnotations()[AnnotationEnvironment]; qualifier != "" || len(names) == 0 {
		names.Insert(qualifier)
	}
	return sets.List(names)
}

// findSoleEnvironment returns the environment of a ConfigMap that is known to have only one record.
func findSoleEnvironment(first *unstructured.Unstructured) (qualifier string, ok bool) {
	annotations := first.GetAnnotations()
	isCurrent := lastRun(first).Format >= currentFormat || annotations[AnnotationRecordOf] != ""
	return annotations[AnnotationEnvironment], isCurrent && annotations[AnnotationEnvironments] == ""
}

func readProject(first *unstructured.Unstructured) string {
	return cmp.Or(first.GetAnnotations()[ProjectLabel], first.GetLabels()[ProjectLabel])
}
