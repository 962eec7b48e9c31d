package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindOwnSettings maps each changed ConfigMap and Secret to one of its readers, if all of its readers in the files
// are workloads that isSelected accepts. The running Pods of these workloads would get the change at their next start.
func FindOwnSettings(objects []*Object, isSelected func(*Object) bool) map[*Object]*Object {
	readers := map[object.Ref]*Object{}
	isReader := func(o *Object) bool { return kinds.IsWorkload(o.Ref) && !o.IsRemovedFromFiles() && isSelected(o) }
	for _, o := range slice.Filter(objects, isReader) {
		for _, ref := range links.ListTargets(o.Ref, o.Live, func(l links.Link) bool { return l.IsContent() }) {
			readers[ref] = o
		}
	}
	if len(readers) == 0 {
		return nil
	}
	for _, o := range slice.Reject(objects, isReader) {
		for _, l := range links.Find(o.Ref, o.Desired.Body) {
			delete(readers, l.Target)
		}
		if !kinds.IsBuiltIn(o.Ref.Group) {
			for _, ref := range links.ListMentions(o.Ref, o.Desired.Body) {
				delete(readers, ref)
			}
		}
	}
	settings := map[*Object]*Object{}
	for _, o := range objects {
		isChanged := (o.Op == OpUpdate || o.Op == OpReplace) && slices.ContainsFunc(o.Differences, isOfData)
		if isChanged && readers[o.Ref] != nil {
			settings[o] = readers[o.Ref]
		}
	}
	return settings
}

func isOfData(d Difference) bool { return d.Under("data") || d.Under("binaryData") }
