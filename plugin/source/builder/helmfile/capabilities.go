package helmfile

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// maxArgumentBytes stays below the limit of Linux for one argument of a program, 128 KiB.
const maxArgumentBytes = 100_000

// helmWrapper runs Helm, and inserts flags directly after its command template. Later flags of
// helmfile override them. The parameters are the flags and the program.
const helmWrapper = `#!/bin/sh
position=
for argument do
	shift
	set -- "$@" "$argument"
	case $position:$argument in
	:--*=*) ;;
	:--kube*) position=value ;;
	value:*) position= ;;
	:template) set -- "$@" %s; position=after ;;
	*) position=after ;;
	esac
done
exec %s "$@"
`

// Capabilities are the facts about the cluster that charts see.
type Capabilities struct {
	// KubeVersion counts for releases without their own. With OverridesReleases, it counts for all.
	KubeVersion       string
	OverridesReleases bool
	APIVersions       []string
}

// capabilityFlags returns the flags of "helmfile template" for the capabilities. helmfile has no flag
// for a default version, and takes all APIs in one argument. A wrapper for Helm passes what
// helmfile can't.
func (p Program) capabilityFlags(states []state, releases []Release) ([]string, error) {
	var flags, forHelm []string
	c := p.Capabilities
	version := "--kube-version=" + c.KubeVersion
	switch {
	case c.OverridesReleases || !slices.ContainsFunc(releases, func(r Release) bool { return r.kubeVersion != "" }):
		flags = append(flags, version)
	case slices.ContainsFunc(releases, func(r Release) bool { return r.kubeVersion == "" }):
		forHelm = append(forHelm, version)
	}
	list := strings.Join(c.APIVersions, ",")
	if len(list) <= maxArgumentBytes {
		flags = append(flags, "--args=--api-versions="+list)
	} else {
		for part := range slices.Chunk(c.APIVersions, 200) { // an API has at most 381 bytes
			forHelm = append(forHelm, "--api-versions="+strings.Join(part, ","))
		}
	}
	if len(forHelm) == 0 {
		return flags, nil
	}
	wrapper, err := p.writeWrapper(states, forHelm)
	if err != nil {
		return nil, fmt.Errorf("pass the cluster's version and APIs to Helm: %w", err)
	}
	return append(flags, "--helm-binary="+wrapper), nil
}

func (p Program) writeWrapper(states []state, flags []string) (path string, err error) {
	if runtime.GOOS == "windows" {
		return "", errors.New("on Windows, kubeVersion must be set for all releases or for none, and the list of APIs must be short: use the type helm")
	}
	helm := ""
	for _, s := range states {
		if helm != "" && helm != s.HelmBinary {
			return "", fmt.Errorf("%s has another helmBinary than the other helmfiles: move it to its own manifest", s.source)
		}
		helm = s.HelmBinary
	}
	path = filepath.Join(p.dir, "helm")
	return path, os.WriteFile(path, fmt.Appendf(nil, helmWrapper, quoteForShell(flags...), quoteForShell(cmp.Or(helm, "helm"))), 0o700)
}

func quoteForShell(words ...string) string {
	var all []string
	for _, word := range words {
		all = append(all, "'"+strings.ReplaceAll(word, "'", `'\''`)+"'")
	}
	return strings.Join(all, " ")
}
