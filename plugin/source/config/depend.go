package config

import (
	"slices"
	"strconv"
	"strings"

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

// Dependencies maps each manifest to the manifests that it waits for. If no manifest
// has dependsOn, the order of the file counts: each manifest waits for the last
// manifest before it that has tests or sets wait.
func (f *File) Dependencies() map[string][]string {
	all := map[string][]string{}
	explicit := false
	for _, m := range f.Tazuna.Spec.Manifests {
		all[m.Name] = m.DependsOn
		explicit = explicit || len(m.DependsOn) > 0
	}
	if explicit {
		return all
	}
	holding := ""
	for _, m := range f.Tazuna.Spec.Manifests {
		if holding != "" {
			all[m.Name] = []string{holding}
		}
		if len(m.Tests) > 0 || m.Wait {
			holding = m.Name
		}
	}
	return all
}
