package repository

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Manifest is an entry for a tazuna.yaml.
type Manifest struct {
	Name, Type string
	// Path is relative to the directory, with slashes.
	Path string
}

// types maps the names of files to the type of manifest that they define.
var types = map[string]string{
	"kustomization.yaml": "kustomize", "kustomization.yml": "kustomize", "Kustomization": "kustomize",
	"Chart.yaml": "helm", "helmfile.yaml": "helmfile", "helmfile.yaml.gotmpl": "helmfile",
}

var (
	// notDeployable matches a component and a library chart.
	notDeployable = regexp.MustCompile(`(?m)^(kind: *["']?Component|type: *["']?library)\b`)
	comment       = regexp.MustCompile(`(?m)(^|\s)#.*$`)
	// pathWord matches the words of a file that may be relative paths.
	pathWord  = regexp.MustCompile(`(?:file://)?([\w.@+-][\w./@+*-]*)`)
	notInName = regexp.MustCompile(`[^a-z0-9]+`)
)

// Find returns the manifests of a directory in the order of their paths. It leaves out those that
// others include. One in the directory itself gets the name rootName.
func Find(dir fs.FS, rootName string) ([]Manifest, error) {
	var all []Manifest
	included := inclusions{byPath: map[string][]string{}, byPattern: map[string][]string{}}
	err := fs.WalkDir(dir, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return skipForeign(dir, file, err)
		}
		m := Manifest{Type: types[entry.Name()], Path: path.Dir(file)}
		if m.Type == "" {
			return nil
		}
		text, err := inputfile.ReadTextFS(dir, file)
		if m.Type == "helmfile" {
			m.Path = file
		}
		included.add(m.Path, findPaths(file, string(text)))
		if !notDeployable.Match(text) {
			all = append(all, m)
		}
		return err
	})
	all = slices.DeleteFunc(all, func(m Manifest) bool { return included.has(m.Path) })
	return withNames(all, rootName), err
}

// inclusions has the manifests that may include a path, and those that include each path that matches a pattern.
type inclusions struct {
	byPath, byPattern map[string][]string
}

func (in inclusions) add(manifest string, patterns []string) {
	for _, pattern := range patterns {
		index := in.byPath
		if strings.Contains(pattern, "*") {
			index = in.byPattern
		}
		index[pattern] = append(index[pattern], manifest)
	}
}

// has reports whether a path is a part of another manifest. An environment may build on its sibling, and both are
// still deployed.
func (in inclusions) has(own string) bool {
	others := slices.Clip(in.byPath[own])
	for pattern, manifests := range in.byPattern {
		if matches, _ := path.Match(pattern, own); matches {
			others = append(others, manifests...)
		}
	}
	template, environment := splitOverlay(own)
	return slices.ContainsFunc(others, func(other string) bool {
		otherTemplate, _ := splitOverlay(other)
		return !hasEnvironmentWord(environment) || otherTemplate != template
	})
}

// skipForeign skips hidden directories, those of package managers, and the contents of charts.
func skipForeign(dir fs.FS, at string, err error) error {
	if err != nil {
		return err
	}
	if at == "." {
		return nil
	}
	name := path.Base(at)
	_, statErr := fs.Stat(dir, path.Join(path.Dir(at), "Chart.yaml"))
	isSkippedName := strings.HasPrefix(name, ".") || name == "node_modules" || name == "vendor" || name == "testdata"
	if statErr == nil || isSkippedName {
		return fs.SkipDir
	}
	return nil
}

// findPaths returns the other paths that a file may include. It reads words instead of fields, since a
// helmfile is a template. A kustomization looks for its charts in the directory charts.
func findPaths(file, text string) []string {
	var out []string
	for _, word := range pathWord.FindAllStringSubmatch(comment.ReplaceAllString(text, ""), -1) {
		out = append(out, path.Join(path.Dir(file), word[1]))
		if strings.Contains(text, "helmCharts") {
			out = append(out, path.Join(path.Dir(file), "charts", word[1]))
		}
	}
	return slices.DeleteFunc(out, func(found string) bool { return found == path.Dir(file) || found == file })
}

// withNames gives each manifest a unique name.
func withNames(all []Manifest, rootName string) []Manifest {
	taken := map[string]bool{}
	for i, m := range all {
		words := strings.Split(m.Path, "/")
		switch m.Type {
		case "helm": // the name of the release
			words = words[len(words)-1:]
		case "helmfile":
			words = words[:len(words)-1]
		}
		words = slices.DeleteFunc(words, func(word string) bool { return word == "overlays" })
		base := joinName(words)
		if base == "" {
			base = rootName
		}
		all[i].Name = takeName(base, taken)
	}
	return all
}

// takeName adds a number to a name that is taken.
func takeName(base string, taken map[string]bool) string {
	name := base
	for n := 2; taken[name]; n++ {
		name = base + "-" + strconv.Itoa(n)
	}
	taken[name] = true
	return name
}

func joinName(words []string) string {
	return strings.Trim(notInName.ReplaceAllString(strings.ToLower(strings.Join(words, "-")), "-"), "-")
}

var (
	environmentWord = regexp.MustCompile(`^(dev|develop|development|local|test|testing|qa|uat|stg|stage|staging|preprod|prd|prod|production|preview|sandbox|canary)$`)
	overlayPath     = regexp.MustCompile(`(^|/)(overlays?|envs?|environments?|clusters?|stages|regions|variants)/([^/]+)`)
	partWord        = regexp.MustCompile(`^(bases?|components?|examples?|samples?|templates?|demos?|tests?|e2e|archived?|deprecated|old)$`)
)

// maxSureManifests is more than a user checks at a glance.
const maxSureManifests = 10

// FindClusterConflict returns why it may be wrong to apply all manifests to one cluster, or "".
func FindClusterConflict(all []Manifest) string {
	environments := map[string]string{}
	for _, m := range all {
		for _, word := range notInName.Split(strings.ToLower(m.Path), -1) {
			if partWord.MatchString(word) {
				return m.Path + " looks like a base or an example"
			} else if environmentWord.MatchString(word) {
				environments[word] = m.Path
			}
		}
	}
	paths := findOverlays(all)
	if len(environments) > 1 {
		paths = slices.Sorted(maps.Values(environments))
	}
	switch {
	case paths != nil:
		return wording.List(paths, 3) + " look like parts of several environments"
	case len(all) > maxSureManifests:
		return wording.Count(len(all), "manifest") + " may not all belong into one cluster"
	}
	return ""
}

// findOverlays returns one path for each name below a directory such as overlays, if there are several names.
func findOverlays(all []Manifest) []string {
	siblings := map[string]string{}
	for _, m := range all {
		found := overlayPath.FindStringSubmatch(m.Path)
		if found != nil {
			siblings[found[3]] = m.Path
		}
	}
	if len(siblings) > 1 {
		return slices.Sorted(maps.Values(siblings))
	}
	return nil
}
