package order

import (
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// linkDeletions puts the deletions of each manifest between their groups:
//
//	GateDeletion → objects → GateDeleted → Namespaces that the work of these groups needs → ended
func (s *stager) linkDeletions(stages []Stage) {
	needs := map[object.Ref][]string{} // manifests whose work needs a Namespace
	for _, stage := range stages {
		if stage.Deletion { // a chart of only hooks has no object that would add the group
			s.addDeleted(stage.Manifest)
		}
		for _, name := range stage.Namespaces {
			ref := object.Ref{Kind: "Namespace", Name: name}
			needs[ref] = append(needs[ref], stage.Manifest)
		}
	}
	for i, o := range s.graph.objects {
		if !o.isDeletedLast() {
			continue
		}
		s.deletedObjects[o.Manifest] = append(s.deletedObjects[o.Manifest], i)
		group := s.addDeleted(o.Manifest)
		if hooks, ok := s.deletion[o.Manifest]; ok {
			s.link(i, hooks, "the hooks before it")
		}
		if !slices.Contains(needs[o.Ref], o.Manifest) {
			s.linkSoftly(group, i, "its deletions")
		}
	}
	for i, o := range s.graph.objects {
		if o.isDeletedLast() {
			s.afterWork(i, needs[o.Ref])
		}
	}
}

// addDeleted returns the group after the deletions of a manifest.
func (s *stager) addDeleted(manifest string) int {
	if group, ok := s.deleted[manifest]; ok {
		return group
	}
	group := s.graph.addGroup(GateDeleted(manifest))
	s.deleted[manifest] = group
	s.ended[manifest] = group
	if hooks, ok := s.deletion[manifest]; ok {
		s.link(group, hooks, "the hooks before them")
	}
	return group
}

// afterWork makes the deletion of a Namespace wait for the hooks that need it. If a hook of its own
// manifest fails, the Namespace is kept for debugging.
func (s *stager) afterWork(namespace int, manifests []string) {
	own := s.graph.objects[namespace].Manifest
	for _, manifest := range manifests {
		group, deletes := s.deleted[manifest]
		switch {
		case !deletes:
		case manifest != own:
			node := &s.graph.Nodes[namespace]
			node.After = append(node.After, Edge{
				On:     group,
				Need:   NeedReady,
				Origin: Preferred,
				Why:    "the hooks that run in it",
			})
		default:
			s.link(namespace, group, "the hooks that run in it")
			if s.ended[own] == group {
				s.ended[own] = s.graph.addGroup("the Namespaces of manifest " + strconv.Quote(own))
				s.linkSoftly(s.ended[own], group, "its deletions")
			}
			s.linkSoftly(s.ended[own], namespace, "its deletions")
		}
	}
}

// linkDeletionsLast makes deletions wait for the final group of every manifest.
func (s *stager) linkDeletionsLast() {
	if len(s.listEnds()) == 0 || len(s.deleted) == 0 {
		return
	}
	all := s.graph.addGroup("all manifests")
	for _, behind := range s.listEnds() {
		s.link(all, behind, "all manifests")
	}
	for i, o := range s.graph.objects {
		if o.isDeletedLast() {
			s.link(i, all, "deletions come last")
		}
	}
}

// addTests adds the group GateTests or GateLastTests.
func (s *stager) addTests(name string) {
	group := s.graph.addGroup(name)
	for _, behind := range s.listEnds() {
		s.link(group, behind, "all manifests")
	}
	for i, o := range s.graph.objects {
		switch {
		case o.isDeletedLast() && name == GateTests:
			s.link(i, group, "deletions come after the tests")
		case o.IsRemovedFromFiles && !o.Deleted && name == GateTests: // a refused deletion may wait for others
		default:
			s.link(group, i, "the tests come after it")
		}
	}
}
