package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// allGroups has the names of the groups in their order. The groups that leave many objects or records
// come last, since they slow down the others.
var allGroups = []string{
	"start", "text", "everyday", "manifests", "state", "median", "life", "far", "effects", "charts", "large-chart", "values", "selection",
	"kustomize", "follow", "promotion", "many", "project", "helm", "in-use", "crowded", "inspection", "installs", "controller", "more-growth", "growth",
}

// peers selects the commands of kubectl, helm and helmfile that run beside the plugin.
type peers int

const (
	noPeers peers = iota
	// fastPeers leaves out kubectl delete, helm with 1,000 objects, and all commands with added latency.
	fastPeers
	allPeers
)

// suite is the work of one make target.
type suite struct {
	groups []string
	peers  peers
	// maxRecorded limits the objects of the group state, which writes each of them six times.
	maxRecorded int
}

// findSuite returns the suite of -suite. The value of -groups replaces its groups, unless it is empty.
func findSuite(name, groups string) (suite, error) {
	s, found := map[string]suite{
		"requests": {[]string{"everyday", "manifests", "life", "state", "effects", "charts", "many"}, noPeers, 100},
		"quick":    {append(slices.Clone(allGroups[:slices.Index(allGroups, "installs")]), "growth"), fastPeers, 100},
		"all":      {allGroups, allPeers, math.MaxInt},
	}[name]
	if !found {
		return s, fmt.Errorf("-suite: wanted requests, quick or all, found %q", name)
	}
	if groups != "" {
		s.groups = strings.Split(groups, ",")
	}
	for _, g := range s.groups {
		if !slices.Contains(allGroups, g) {
			return s, fmt.Errorf("-groups: wanted some of %s, found %q", strings.Join(allGroups, ","), g)
		}
	}
	return s, nil
}
