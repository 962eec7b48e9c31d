package lint

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ConfigFile lowers or switches off rules. Its format is that of Deckhouse's package tool.
const ConfigFile = ".pkglint.yaml"

// The values of impact. An impact is an upper limit, so "error" changes nothing.
const (
	impactError   = "error"
	impactWarn    = "warn"
	impactIgnored = "ignored"
)

// Config maps LINTER and LINTER.RULE to an impact. A nil Config changes nothing.
type Config map[string]string

// limit returns the severity of a finding for the rule LINTER.RULE, and whether to report it.
func (c Config) limit(setting string, severity report.Severity) (report.Severity, bool) {
	linter, _, _ := strings.Cut(setting, ".")
	impacts := []string{c[linter], c[setting]}
	if severity == report.Error && slices.Contains(impacts, impactWarn) {
		severity = report.Warning
	}
	return severity, !slices.Contains(impacts, impactIgnored)
}

// FindConfig returns the path of the nearest ConfigFile in dir or its parents, or "".
func FindConfig(dir string) (string, error) {
	for ; ; dir = filepath.Join(dir, "..") {
		file := filepath.Join(dir, ConfigFile)
		info, err := os.Stat(file)
		switch {
		case err == nil && info.Mode().IsRegular():
			return file, nil
		case err == nil:
			return "", fmt.Errorf("%s isn't a regular file", file)
		case !errors.Is(err, fs.ErrNotExist):
			return "", err
		}
		full, err := filepath.Abs(dir)
		if err != nil {
			return "", err
		}
		if full == filepath.Dir(full) {
			return "", nil
		}
	}
}

// ParseConfig returns the impacts for a directory, or for a built package if isBuilt is set. The
// findings are the mistakes in the whole file.
func ParseConfig(data []byte, file string, isBuilt bool) (Config, []report.Finding) {
	r := &configReader{yamlio.Reader{File: file, Dialect: yamlio.Data}}
	r.Unknown = func(key *yamlio.Node, at string, known []string) {
		r.Warn(key, at, "%q can't be configured here, and is ignored%s",
			key.Value, wording.DidYouMean(key.Value, known))
	}
	config := Config{}
	static := Config{}
	built := Config{}
	root := r.Document(data)
	if root != nil && !yamlio.IsNull(root) {
		r.Mapping(root, "",
			yamlio.Field{Key: "version", Read: func(*yamlio.Node, string) {}},
			r.linters(config), // the older format has no scopes
			r.section("static", r.linters(static)),
			r.section("remote", r.section("bundle", r.linters(built)), r.section("release", r.linters(Config{}))),
		)
	}
	if isBuilt {
		maps.Copy(config, built)
	} else {
		maps.Copy(config, static)
	}
	var findings []report.Finding
	for _, f := range r.Faults {
		findings = append(findings, convertFinding(f, report.Error, "config"))
	}
	for _, f := range r.Warnings {
		findings = append(findings, convertFinding(f, report.Warning, "config"))
	}
	return config, findings
}

type configReader struct{ yamlio.Reader }

func (r *configReader) section(key string, fields ...yamlio.Field) yamlio.Field {
	return yamlio.Field{Key: key, Read: func(n *yamlio.Node, at string) { r.Mapping(n, at, fields...) }}
}

func (r *configReader) linters(into Config) yamlio.Field {
	impact := func(setting string) yamlio.Field {
		return yamlio.Field{Key: "impact", Read: func(n *yamlio.Node, at string) {
			into[setting] = r.Word(n, at, impactError, impactWarn, impactIgnored)
		}}
	}
	var linters []yamlio.Field
	known := knownSettings()
	for _, linter := range slices.Sorted(maps.Keys(known)) {
		var fields []yamlio.Field
		for _, name := range known[linter] {
			fields = append(fields, r.section(name, impact(linter+"."+name)))
		}
		if linter == "templates" { // Deckhouse's name of this rule
			fields = append(fields, r.section("job-name", impact("templates.name-length")))
		}
		linters = append(linters, r.section(linter, impact(linter), r.section("rules", fields...)))
	}
	return r.section("linters", linters...)
}

// knownSettings returns the names of rules by linter. It starts with the rules that only Deckhouse
// has, so that one file serves both tools.
func knownSettings() map[string][]string {
	known := map[string][]string{
		"templates": {"vpa"},
		"docs":      {"bilingual", "cyrillic-in-english"},
		"images":    {"patches", "image-name"},
		"oss":       {"parse", "fields", "version"},
		"layout":    {"no-werf", "no-chart", "no-helmignore", "gitignore", "changelog", "docs", "icon"},
	}
	for _, r := range rules() {
		if linter, name, ok := strings.Cut(r.setting, "."); ok {
			known[linter] = append(known[linter], name)
		}
	}
	return known
}
