package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// dependencies validates the names in dependsOn and refuses circular dependencies.
func (l *loader) dependencies() {
	if len(l.findings) > 0 {
		return // names may be missing because of the earlier errors
	}
	known := map[string]*entry{}
	var names []string
	for _, m := range l.manifests {
		known[m.Name] = m
		names = append(names, m.Name)
	}
	for _, m := range l.manifests {
		for _, need := range m.needs {
			l.depend(m, need, known, names)
		}
	}
	if len(l.findings) == 0 {
		l.refuseCycle(known)
	}
	if len(l.findings) == 0 {
		l.warnAboutLostOrder(known)
	}
}

func (l *loader) depend(m *entry, need needed, known map[string]*entry, names []string) {
	fault := func(text string) {
		l.findings = append(l.findings, m.from.Finding(need.line, need.at, "%s", text))
	}
	children, isParallel := l.parallel[need.name]
	switch {
	case need.name == m.Name:
		fault("manifest " + strconv.Quote(m.Name) + " depends on itself")
	case isParallel && need.name != "" && known[need.name] == nil:
		m.DependsOn = append(m.DependsOn, children...)
	case known[need.name] == nil:
		fault("no manifest named " + strconv.Quote(need.name) + wording.DidYouMean(need.name, names))
	case !slices.Contains(m.DependsOn, need.name):
		m.DependsOn = append(m.DependsOn, need.name)
	}
}

// refuseCycle reports manifests that depend on each other in a cycle.
func (l *loader) refuseCycle(known map[string]*entry) {
	const onTrack, done = 1, 2
	state := map[string]int{}
	var track []string
	var visit func(name string) []string
	visit = func(name string) []string {
		switch state[name] {
		case onTrack:
			return append(slices.Clone(track[slices.Index(track, name):]), name)
		case done:
			return nil
		}
		state[name] = onTrack
		track = append(track, name)
		for _, next := range known[name].DependsOn {
			circle := visit(next)
			if circle != nil {
				return circle
			}
		}
		state[name] = done
		track = track[:len(track)-1]
		return nil
	}
	for _, m := range l.manifests {
		circle := visit(m.Name)
		if circle != nil {
			first := known[circle[0]]
			l.findings = append(l.findings, yamlio.Finding{
				File: first.File,
				Line: first.Line,
				Key:  first.at + ".dependsOn",
				Text: "these manifests form a dependency cycle: " + strings.Join(circle, " -> "),
			})
			return
		}
	}
}

// warnAboutLostOrder names the manifests that would wait for an earlier one if the file had no dependsOn.
func (l *loader) warnAboutLostOrder(known map[string]*entry) {
	var all []Manifest
	for _, m := range l.manifests {
		all = append(all, m.Manifest)
	}
	if !hasDependsOn(all) {
		return
	}
	order := findListOrder(all)
	for _, m := range l.manifests {
		earlier := order[m.Name]
		if earlier == "" || listAwaited(m.Name, known).Has(earlier) || listAwaited(earlier, known).Has(m.Name) {
			continue
		}
		text := fmt.Sprintf("manifest %s doesn't wait for %s, because dependsOn replaces the order of the list: "+
			"add dependsOn: [%[2]s], or list %[1]s first", m.Name, earlier)
		l.warnings = append(l.warnings, yamlio.Finding{File: m.File, Line: m.Line, Key: m.at, Text: text})
	}
}

// listAwaited returns a manifest and all that it depends on, also indirectly.
func listAwaited(name string, known map[string]*entry) sets.Set[string] {
	all := sets.New(name)
	for open := []string{name}; len(open) > 0; open = open[1:] {
		for _, next := range known[open[0]].DependsOn {
			if !all.Has(next) {
				all.Insert(next)
				open = append(open, next)
			}
		}
	}
	return all
}

// Dependencies maps each manifest to the manifests that it waits for. If no manifest
// has dependsOn, the order of the file counts: each manifest waits for the last
// manifest before it that has tests or sets wait.
func (f *File) Dependencies() map[string][]string {
	all := map[string][]string{}
	for _, m := range f.Tazuna.Spec.Manifests {
		all[m.Name] = m.DependsOn
	}
	if !hasDependsOn(f.Tazuna.Spec.Manifests) {
		for name, earlier := range findListOrder(f.Tazuna.Spec.Manifests) {
			all[name] = []string{earlier}
		}
	}
	return all
}

func hasDependsOn(all []Manifest) bool {
	return slices.ContainsFunc(all, func(m Manifest) bool { return len(m.DependsOn) > 0 })
}

// findListOrder maps manifests to the last one before them that has tests or sets wait.
func findListOrder(all []Manifest) map[string]string {
	order := map[string]string{}
	holding := ""
	for _, m := range all {
		if holding != "" {
			order[m.Name] = holding
		}
		if len(m.Tests) > 0 || m.Wait {
			holding = m.Name
		}
	}
	return order
}
