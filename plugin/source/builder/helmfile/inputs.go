package helmfile

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// addressMark begins an address that helmfile resolves with the library vals.
const addressMark = "ref+"

var (
	address        = regexp.MustCompile(`ref\+[^\s+:]*://\S+`)
	templateAction = regexp.MustCompile(`(?s)\{\{.*?\}\}`)
	// fixedRead matches a readFile call whose argument is a literal.
	fixedRead = regexp.MustCompile(`readFile\s+"([^"]+)"`)
	// opaqueCall matches template functions whose result isn't written in a known file.
	opaqueCall = regexp.MustCompile(`[^.$\w](fetchSecretValue|expandSecretRefs|exec|envExec|readFile)\b`)
	// fetchedKey matches a key whose value is fetched.
	fetchedKey = regexp.MustCompile(`([\w-]+)["']?:\s+[^:\n]*?(ref\+|fetchSecretValue)`)
	fileName   = regexp.MustCompile(`[\w./*-]+\.(gotmpl|ya?ml|hcl)\b`)
)

// inputs collects the text that a user has written for a helmfile. It shows whether helmfile
// fetches secrets, and which values can't be fetched ones.
type inputs struct {
	// addresses is set if a text has an address of vals.
	addresses bool
	// hasUnreadableSource is set if text comes from a place that can't be read here, such as a program or a URL.
	hasUnreadableSource bool
	// fetchedKeys are the keys that have a fetched value in some file.
	fetchedKeys map[string]bool
	// templated has the names of releases whose objects are templates of helmfile.
	templated map[string]bool
	// public is the text of the files, and built is the output of "helmfile build".
	public, built strings.Builder
	// seen has the paths of the files, with true for public ones.
	seen map[string]bool
}

func newInputs(p Program) *inputs {
	in := &inputs{fetchedKeys: map[string]bool{}, templated: map[string]bool{}, seen: map[string]bool{}}
	vars, _ := json.Marshal(p.Vars.all) // Program.runOnFile reports the error
	in.addPublic(string(vars))
	in.addPublic(p.environment() + "\n" + p.Namespace)
	in.addresses = in.addresses || address.MatchString(strings.Join(os.Environ(), "\n"))
	for _, path := range append(matchPaths(p.Path, "*.y*ml*"), p.Path) {
		in.addHelmfile(path)
	}
	return in
}

func (in *inputs) fetchesSecrets() bool { return in.addresses || in.hasUnreadableSource }

func (in *inputs) addHelmfile(path string) { in.addFile(path, filepath.Dir(path), true) }

// addFile adds a file and the files that it mentions. dir is the directory of the helmfile. A file
// that is only mentioned isn't public, because it may be the target of an address.
func (in *inputs) addFile(path, dir string, public bool) {
	wasPublic, seen := in.seen[path]
	if seen && (wasPublic || !public) {
		return
	}
	in.seen[path] = public
	data, err := readRegular(path)
	if err != nil {
		return // helmfile can't read the file either
	}
	text := string(data)
	if public {
		in.addPublic(text)
	} else {
		in.scan(text)
	}
	if strings.HasSuffix(path, ".gotmpl") || strings.HasSuffix(path, ".tpl") || os.Getenv("HELMFILE_RENDER_YAML") != "" {
		in.addTemplate(text, filepath.Dir(path), dir, public)
	}
	// "helmfile build" only lists the bases of the last document.
	for _, name := range fileName.FindAllString(address.ReplaceAllString(templateAction.ReplaceAllString(text, "*"), ""), -1) {
		if strings.HasSuffix(name, ".gotmpl") || !strings.Contains(name, "*") {
			for _, other := range append(matchPaths(dir, name), matchPaths(filepath.Dir(path), name)...) {
				in.addFile(other, dir, false)
			}
		}
	}
}

// addTemplate adds the files that a template in the directory own reads or includes.
func (in *inputs) addTemplate(text, own, dir string, public bool) {
	files := matchPaths(own, "_*.tpl")
	for _, action := range templateAction.FindAllString(text, -1) {
		for _, read := range fixedRead.FindAllStringSubmatch(action, -1) {
			files = append(append(files, matchPaths(own, read[1])...), matchPaths(dir, read[1])...)
		}
		in.hasUnreadableSource = in.hasUnreadableSource || opaqueCall.MatchString(fixedRead.ReplaceAllString(action, ""))
	}
	for _, file := range files {
		in.addFile(file, dir, public)
	}
}

// scan looks for signs that helmfile fetches secrets. Any file can be a template, through tpl.
func (in *inputs) scan(text string) {
	in.addresses = in.addresses || strings.Contains(text, addressMark)
	in.hasUnreadableSource = in.hasUnreadableSource || strings.Contains(text, "fetchSecretValue") || strings.Contains(text, "expandSecretRefs")
	for _, match := range fetchedKey.FindAllStringSubmatch(text, -1) {
		in.fetchedKeys[match[1]] = true
	}
}

func (in *inputs) addPublic(text string) {
	in.scan(text)
	in.public.WriteString(toSearchText(text))
}

func (in *inputs) addBuilt(text string) {
	in.scan(text)
	in.built.WriteString(toSearchText(text))
}

// toSearchText returns a text without addresses, followed by its YAML values without quotes and escapes.
func toSearchText(text string) string {
	lines := []string{text}
	values, _ := parseScalars([]byte(text)) // a template often isn't YAML
	for _, s := range values {
		lines = append(lines, s.key+": "+s.value)
	}
	return address.ReplaceAllString(strings.Join(lines, "\n"), addressMark) + "\n"
}

// findFetchedValues returns the values that no input has. helmfile may have fetched each of them. If a value
// mixes written lines with other lines, only the other lines are returned.
func (in *inputs) findFetchedValues(values []scalar) []string {
	written := in.public.String()
	if !in.hasUnreadableSource { // templates then can't put a secret into the output of "helmfile build"
		written += in.built.String()
	}
	var all []string
	for _, s := range values {
		// A weak password can be equal to a written value of another key.
		key := s.key[strings.LastIndex(s.key, ".")+1:]
		if in.fetchedKeys[key] && !strings.Contains(strings.TrimSpace(s.value), "\n") {
			if !hasWord(written, key+": "+s.value) && !hasWord(written, key+`: "`+s.value+`"`) {
				all = append(all, s.value)
			}
			continue
		}
		var missing []string
		mixed := false
		for line := range strings.Lines(s.value) {
			line = strings.TrimSpace(line)
			if hasWord(written, line) {
				mixed = true
			} else if line != "" {
				missing = append(missing, line)
			}
		}
		if !mixed {
			missing = []string{s.value}
		}
		all = append(all, missing...)
	}
	return all
}

// hasWord reports whether a text contains word, and not only as a part of a longer word.
func hasWord(text, word string) bool {
	inWord := func(i int) bool {
		const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./"
		return i >= 0 && i < len(text) && strings.IndexByte(letters, text[i]) >= 0
	}
	for from := 0; word != ""; from++ {
		at := strings.Index(text[from:], word)
		if at < 0 {
			break
		}
		from += at
		if !inWord(from-1) && !inWord(from+len(word)) {
			return true
		}
	}
	return false
}

// matchPaths returns the paths that match a pattern, which may be relative to dir.
func matchPaths(dir, pattern string) []string {
	if !filepath.IsAbs(pattern) {
		escape := strings.NewReplacer("[", "[[]", "*", "[*]", "?", "[?]")
		pattern = filepath.Join(escape.Replace(dir), pattern)
	}
	paths, _ := filepath.Glob(pattern) // helmfile reports a bad pattern
	return paths
}

// readRegular reads a text file, but no pipe or device.
func readRegular(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "read", Path: path, Err: fs.ErrInvalid}
	}
	return inputfile.ReadText(path)
}
