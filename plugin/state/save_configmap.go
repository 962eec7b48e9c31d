package state

import (
	"cmp"
	"maps"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// One manifest can have several records, for example one for each environment. Its Qualifier tells them apart, and is
// empty if there is no environment. Usually each record has its own ConfigMaps, but several records can also share
// them (doc.go). annotations.go describes each annotation that this file writes.

// buildConfigMap returns the ConfigMap of a shard as the session wants it. It keeps the labels and annotations of other
// tools. The caller holds s.mu.
func (s *Session) buildConfigMap(sh *shard, result string) map[string]any {
	configMap := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1",
		"kind":       "ConfigMap",
		"metadata":   map[string]any{"name": sh.name, "namespace": s.store.RecordNamespace.String()},
	}}
	if sh.live != nil {
		configMap = sh.live.DeepCopy()
	}
	data := make(map[string]any, len(sh.data))
	for key, value := range sh.data {
		data[key] = value
	}
	configMap.Object["data"] = data

	annotations := map[string]string{}
	maps.Copy(annotations, configMap.GetAnnotations())
	labels := configMap.GetLabels()
	s.annotateShard(annotations, sh, result)
	if sh.index == 0 { // the first shard also describes the whole record
		s.annotateFacts(annotations, sh, result)
		s.annotateContents(annotations, result)
		labels = s.markAsApplySet(annotations, labels, sh.name)
		s.markProject(annotations, labels)
	}
	configMap.SetAnnotations(annotations)
	configMap.SetLabels(labels)
	return configMap.Object
}

// annotateShard says which record the entries of a shard belong to, and which run has written them.
func (s *Session) annotateShard(annotations map[string]string, sh *shard, result string) {
	annotations[AnnotationManifest] = s.draft.manifest
	annotations[AnnotationLastRun] = s.describeRun(result).encode()
	if s.record.hasOwnName() {
		setOrDelete(annotations, AnnotationRecordOf, s.record.Manifest)
	}

	// A shared ConfigMap says for each entry which record it belongs to. Any other names its only environment.
	members := s.encodeMembers(sh)
	isShared := members != ""
	setOrDelete(annotations, AnnotationMembers, members)
	delete(annotations, AnnotationEnvironment)
	if !isShared {
		setOrDelete(annotations, AnnotationEnvironment, s.record.Qualifier)
	}
}

// annotateFacts stores how the manifest was applied, such as its source and its default namespace.
func (s *Session) annotateFacts(annotations map[string]string, first *shard, result string) {
	own := s.collectFacts(result)
	setOrDelete(annotations, AnnotationSource, own.Source)
	setOrDelete(annotations, AnnotationRepository, own.Repository)
	setOrDelete(annotations, AnnotationDefaultNamespace, own.DefaultNamespace)
	setOrDelete(annotations, AnnotationNamespaceOrigin, string(own.NamespaceOrigin))
	setOrDelete(annotations, AnnotationFieldManager, own.FieldManager)
	setOrDelete(annotations, AnnotationDeleteHooks, encodeDeleteHooks(own.DeleteHooks))
	setOrDelete(annotations, AnnotationCreatedNamespaces, encodeCreatedNamespaces(own.CreatedNamespaces))
	setOrDelete(annotations, AnnotationChartDefinitions, strings.Join(own.ChartDefinitions, ","))
	setOrDelete(annotations, annotationFreezes, s.encodeFreezes(first))

	// A shared ConfigMap also has the facts of all its records, as JSON.
	factsOfAll := s.encodeFacts(own)
	isShared := factsOfAll != ""
	setOrDelete(annotations, AnnotationEnvironments, factsOfAll)
	delete(annotations, AnnotationInstallation)
	if own.IsInstallation && !isShared {
		annotations[AnnotationInstallation] = "true"
	}
}

// collectFacts takes each fact from this run, or else from the stored record.
func (s *Session) collectFacts(result string) facts {
	own := s.record.facts()
	own.LastRun = s.describeRun(result)
	own.Commit = s.metadata.GitCommitHash
	own.SyncedAt = s.metadata.LastSyncedAt
	own.DefaultNamespace = cmp.Or(s.info.DefaultNamespace, own.DefaultNamespace)
	own.NamespaceOrigin = cmp.Or(s.info.NamespaceOrigin, own.NamespaceOrigin)
	own.FieldManager = cmp.Or(s.info.FieldManager, own.FieldManager)
	own.Source = cmp.Or(s.info.Source, own.Source)
	own.Repository = cmp.Or(s.info.Repository, own.Repository)
	if s.info.IsInstallation != nil {
		own.IsInstallation = *s.info.IsInstallation
	}
	if s.record.Qualifier == "" { // the flag says that the qualifier is a namespace, and not an environment
		own.IsInstallation = false
	}
	if s.info.CreatedNamespaces != nil {
		own.CreatedNamespaces = s.info.CreatedNamespaces
	}
	if s.info.ChartDefinitions != nil {
		own.ChartDefinitions = s.info.ChartDefinitions
	}
	if s.info.DeleteHooks != nil {
		own.DeleteHooks = s.info.DeleteHooks
	}
	return own
}

// annotateContents stores the number and the size of the shards. It also lists the objects that have secret values, and
// those that were only found by their label.
func (s *Session) annotateContents(annotations map[string]string, result string) {
	delete(annotations, AnnotationShards)
	count := s.draft.count()
	if count > 1 {
		annotations[AnnotationShards] = strconv.Itoa(count)
	}
	delete(annotations, AnnotationPartSize)
	if s.draft.partSize > 0 {
		annotations[AnnotationPartSize] = strconv.Itoa(s.draft.partSize)
	}
	setOrDelete(annotations, AnnotationHiddenValues, s.hiddenAnnotation(result == ResultRunning))
	setOrDelete(annotations, AnnotationFoundByLabel, s.foundAnnotation())
}

// markAsApplySet makes the ConfigMap the parent of a Kubernetes ApplySet. It returns the new labels.
func (s *Session) markAsApplySet(annotations, oldLabels map[string]string, name string) map[string]string {
	setLabels, setAnnotations := s.store.RecordNamespace.parentMetadata(name, s.store.Identity.ToolVersion, s.draft.keys())
	delete(annotations, ToolingAnnotation)
	delete(annotations, GroupKindsAnnotation)
	delete(annotations, NamespacesAnnotation)
	maps.Copy(annotations, setAnnotations)

	labels := map[string]string{}
	maps.Copy(labels, oldLabels)
	delete(labels, ParentIDLabel)
	maps.Copy(labels, setLabels)
	return labels
}

// markProject stores the name of the tazuna.yaml that has the manifest.
func (s *Session) markProject(annotations, labels map[string]string) {
	if s.info.Project == "" {
		return
	}
	if s.record.hasOwnName() {
		annotations[ProjectLabel] = s.info.Project
		return
	}
	labels[ProjectLabel] = s.info.Project
}

// describeRun returns the value of AnnotationLastRun. A command that only edits or moves the record keeps the run that
// has written its objects.
func (s *Session) describeRun(result string) Run {
	run := s.inherited
	if run.Time.IsZero() {
		run = s.newRun(result)
	}
	run.Session = s.lease.session
	run.ListsHidden = s.listsHidden()
	run.HidesPasswords = s.hidesPasswords
	run.Environment = s.record.Qualifier
	run.Format = currentFormat
	run.OldCopy = s.oldCopy
	run.TypedNamespaces = s.record.listTypedNamespaces(s.info.IgnoredNamespace, result)
	run.OutdatedUIDs = s.listOutdatedUIDs()
	return run
}

func (s *Session) newRun(result string) Run {
	who := s.store.Identity
	hasEndedBadly := result != ResultDone && result != ResultRunning
	return Run{
		User:             who.User,
		Host:             who.Host,
		PID:              who.PID,
		ToolVersion:      who.ToolVersion,
		Operation:        s.operation,
		Time:             s.store.clock().Now().UTC().Truncate(time.Second),
		PlanDigest:       s.info.PlanDigest,
		Result:           result,
		IsCancelled:      hasEndedBadly && s.isCancelled(),
		Origin:           s.origin,
		Earlier:          s.record.LastRun.keepFor(s.origin),
		HasFailedChanges: s.keepsFailedChanges(result),
		DueRestarts:      s.listDueRestarts(result),
	}
}

// hasOwnName reports whether the ConfigMaps have another name than the manifest. Only its first record has that name.
func (r *Record) hasOwnName() bool { return r.name != "" }

// setOrDelete stores no empty value.
func setOrDelete(annotations map[string]string, key, value string) {
	if value == "" {
		delete(annotations, key)
		return
	}
	annotations[key] = value
}
