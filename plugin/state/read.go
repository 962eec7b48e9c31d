package state

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
)

// maxShards limits the number of reads if the annotation is damaged. A thousand shards hold more
// than two million objects.
const maxShards = 1000

// Read returns the record at an address; an empty one if it doesn't exist. If the bodies can't be
// read, the record has a note about it.
func (s *Store) Read(ctx context.Context, at Address) (*Record, error) {
	return s.NewReader().Read(ctx, at)
}

// read returns the records under a name, and the draft and the bodies for a Session.
func (s *Store) read(ctx context.Context, name string) (*group, *draft, []bodyPart, error) {
	if err := ValidateManifest(name); err != nil {
		return nil, nil, nil, err
	}
	shards, err := s.readShards(ctx, name)
	if err != nil {
		return nil, nil, nil, err
	}
	d, damaged := newDraft(name, shards)
	whole := newRecord(d, damaged)
	bodies := storedBodies{}
	if whole.Exists {
		bodies = s.readBodies(ctx, whole)
		whole.markSecrecy(d.first().annotation(AnnotationHiddenValues))
	}
	lacksBodies := whole.BodiesLost || (whole.BodiesKnown && !bodies.covers(whole.Entries))
	g := s.newGroup(whole, d, bodies)
	g.mayHaveNewerBodies = lacksBodies
	for _, rec := range g.records {
		if err := s.CheckEntries(ctx, rec.Entries); err != nil {
			return nil, nil, nil, fmt.Errorf("reading ConfigMap %s/%s: %w", s.RecordNamespace, whole.configMap, err)
		}
	}
	return g, d, bodies.parts, nil
}

// readShards reads the ConfigMaps of a record; none if it doesn't exist.
func (s *Store) readShards(ctx context.Context, manifest string) ([]*shard, error) {
	first, err := s.readFirst(ctx, manifest)
	if err != nil {
		return nil, err
	}
	if first == nil {
		return nil, nil
	}
	count, err := shardCount(first)
	if err != nil {
		return nil, err
	}
	shards := []*shard{readShard(0, first)}
	if err := s.convertOriginal(ctx, manifest, shards[0]); err != nil {
		return nil, err
	}
	for i := 1; i < count; i++ {
		next := newShard(manifest, i)
		u, err := s.Client.Get(ctx, configMaps(), s.RecordNamespace.String(), next.name)
		switch {
		case apierrors.IsNotFound(err):
			next.missing = true
		case err != nil:
			return nil, fmt.Errorf("reading the record of manifest %q: part %d of %d: %w", manifest, i+1, count, err)
		default:
			next = readShard(i, u)
		}
		shards = append(shards, next)
	}
	return shards, nil
}

// readFirst reads the first ConfigMap. It returns nil if the ConfigMap is missing.
func (s *Store) readFirst(ctx context.Context, manifest string) (*unstructured.Unstructured, error) {
	u, err := s.Client.Get(ctx, configMaps(), s.RecordNamespace.String(), StateName(manifest))
	old := originalName(manifest)
	if apierrors.IsNotFound(err) && old != "" {
		u, err = s.Client.Get(ctx, configMaps(), s.RecordNamespace.String(), old)
	}
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the record of manifest %q: %w", manifest, s.RecordNamespace.explain(err))
	}
	owner := u.GetAnnotations()[AnnotationManifest]
	if owner != "" && owner != manifest {
		return nil, fmt.Errorf("reading the record of manifest %q: ConfigMap %s/%s belongs to manifest %q; "+
			"rename one of the two manifests", manifest, s.RecordNamespace.String(), u.GetName(), owner)
	}
	return u, checkDefaultNamespace(u)
}

// checkDefaultNamespace refuses an invalid namespace, since objects would be looked up in it.
func checkDefaultNamespace(first *unstructured.Unstructured) error {
	text := first.GetAnnotations()[AnnotationDefaultNamespace]
	if text == "" || len(validation.IsDNS1123Label(text)) == 0 {
		return nil
	}
	return fmt.Errorf("%s %s/%s: annotation %s: wanted the name of a namespace, found %q; remove the annotation and use -n NAMESPACE",
		first.GetKind(), NewRecordNamespace(first.GetNamespace()), first.GetName(), AnnotationDefaultNamespace, text)
}

// shardCount reads the number of ConfigMaps, or Secrets, that a record consists of.
func shardCount(first *unstructured.Unstructured) (int, error) {
	text, ok := first.GetAnnotations()[AnnotationShards]
	if !ok {
		return 1, nil
	}
	count, err := strconv.Atoi(text)
	if err != nil || count < 1 || count > maxShards {
		return 0, fmt.Errorf("%s %s/%s: annotation %s: wanted a number from 1 to %d, found %q; set it to the number of parts (%[3]s, %[3]s.1, …), or remove it if there is only one",
			first.GetKind(), NewRecordNamespace(first.GetNamespace()), first.GetName(), AnnotationShards, maxShards, text)
	}
	return count, nil
}

// newRecord builds a Record from a draft.
func newRecord(l *draft, damaged []DamagedEntry) *Record {
	rec := &Record{
		Manifest:  l.manifest,
		Exists:    len(l.shards) > 0,
		Entries:   l.entries(),
		legacy:    l.legacy(),
		PartBytes: l.partSize,
		Damaged:   damaged,
		revision:  joinVersions(l.shards),
		configMap: StateName(l.manifest),
	}
	rec.indexEntries()
	if !rec.Exists {
		return rec
	}
	first := l.shards[0]
	rec.configMap = first.name
	rec.RecordNamespace = NewRecordNamespace(first.live.GetNamespace())
	for i := range damaged {
		damaged[i].RecordNamespace = rec.RecordNamespace
	}
	rec.IsInstallation = first.annotation(AnnotationInstallation) == "true"
	rec.Source = first.annotation(AnnotationSource)
	rec.Repository = first.annotation(AnnotationRepository)
	rec.DefaultNamespace = first.annotation(AnnotationDefaultNamespace)
	rec.NamespaceOrigin = NamespaceOrigin(first.annotation(AnnotationNamespaceOrigin))
	rec.FieldManager = first.annotation(AnnotationFieldManager)
	rec.markFound(first.annotation(AnnotationFoundByLabel))
	rec.CreatedNamespaces = decodeCreatedNamespaces(first.annotation(AnnotationCreatedNamespaces))
	rec.ChartDefinitions = strings.FieldsFunc(first.annotation(AnnotationChartDefinitions), func(r rune) bool {
		return r == ','
	})
	rec.DeleteHooks = deleteHooks(first.live)
	rec.Project = readProject(first.live)
	rec.Labels = readLabels(first.live)
	rec.LastRun = lastRun(first.live)
	if value, ok := first.data[metadataKey]; ok {
		meta, err := parseMetadata(value)
		if err != nil {
			rec.Notes = append(rec.Notes, fmt.Sprintf("time and commit of the last sync are not known: ConfigMap %s/%s, "+
				"key %s: %v", rec.RecordNamespace, first.name, metadataKey, err))
		}
		rec.Metadata = meta
	}
	return rec
}
