package state

import (
	"context"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// annotationLabels has the keys of the Labels of a record, so that commands without files can repeat them.
const annotationLabels = "tazuna.pepabo.com/additional-labels"

// Labels are the user's labels for the plugin's own objects. A policy of the cluster may demand them.
type Labels map[string]string

// NewLabels leaves out the keys that have a meaning for records.
func NewLabels(all map[string]string) Labels {
	labels := Labels{}
	for key, value := range all {
		if !slices.Contains([]string{PartOfLabel, ParentIDLabel, ProjectLabel}, key) {
			labels[key] = value
		}
	}
	return labels
}

func readLabels(first *unstructured.Unstructured) Labels {
	keys := first.GetAnnotations()[annotationLabels]
	if keys == "" {
		return nil
	}
	labels := NewLabels(first.GetLabels())
	wanted := strings.Split(keys, ",")
	maps.DeleteFunc(labels, func(key, _ string) bool { return !slices.Contains(wanted, key) })
	return labels
}

// WithLabels returns a store that labels the objects that it writes.
func (s *Store) WithLabels(labels Labels) *Store {
	labeled := s.At(s.RecordNamespace)
	labeled.Client = labels.wrap(s.Client, nil)
	return labeled
}

// wrap returns a client that replaces the former labels in each write.
func (l Labels) wrap(c Client, former Labels) Client {
	if len(l)+len(former) == 0 {
		return c
	}
	return labelingClient{Client: c, labels: l, former: former}
}

type labelingClient struct {
	Client
	labels Labels
	former Labels
}

func (c labelingClient) Create(
	ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions,
) (*unstructured.Unstructured, error) {
	return c.Client.Create(ctx, m, c.addLabels(body), o)
}

func (c labelingClient) Update(
	ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions,
) (*unstructured.Unstructured, error) {
	return c.Client.Update(ctx, m, c.addLabels(body), o)
}

func (c labelingClient) addLabels(body map[string]any) map[string]any {
	u := &unstructured.Unstructured{Object: object.Copy(body)}
	labels := map[string]string{}
	maps.Copy(labels, u.GetLabels())
	for key := range c.former {
		delete(labels, key)
	}
	maps.Copy(labels, c.labels)
	u.SetLabels(labels)
	if u.GetKind() != configMaps().GVK.Kind {
		return u.Object
	}

	annotations := map[string]string{}
	maps.Copy(annotations, u.GetAnnotations())
	delete(annotations, annotationLabels)
	if len(c.labels) > 0 {
		annotations[annotationLabels] = strings.Join(slices.Sorted(maps.Keys(c.labels)), ",")
	}
	u.SetAnnotations(annotations)
	return u.Object
}
