package builder

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// TypeYAML is the type for files with objects and for directories of such files.
const TypeYAML = "yaml"

func yamlType() Type {
	return Type{
		Type:  config.Type{Name: TypeYAML, Block: "yaml", Read: readYAMLOptions},
		build: withNamespaces(buildYAML),
	}
}

func readYAMLOptions(r config.Reader, block *yamlio.Node, at string, m *config.Manifest) {
	if block == nil {
		return
	}
	readWithNamespaces(r, block, at, m,
		yamlio.Field{Key: "recursive", Read: func(v *yamlio.Node, at string) { m.Recursive = r.Bool(v, at) }},
	)
}

// buildYAML reads a file, the files of a directory, a URL, or standard input.
func buildYAML(ctx context.Context, b Builder, m Manifest) (content, error) {
	switch {
	case m.Inline != nil:
		return b.loadStream(ctx, m, m.Inline, m.Path)
	case m.Path == "-" && b.Stdin == nil:
		return content{}, errors.New("there is no standard input to read")
	case m.Path == "-":
		return b.loadStream(ctx, m, b.Stdin, "standard input")
	case strings.Contains(m.Path, "://"):
		data, err := b.fetcher().Download(ctx, m.Path)
		if err != nil {
			return content{}, markUnavailable(err, true)
		}
		text := inputfile.Decode(data)
		if secretsource.SOPSFormat(text, m.Path) != "" {
			return content{}, errors.New("it is encrypted with SOPS: downloaded files aren't decrypted with your keys")
		}
		return b.load(ctx, m, text, mask.BareURL(m.Path))
	}
	info, err := b.Files.Stat(m.Path)
	if err != nil {
		return content{}, err
	}
	if info.Mode().IsRegular() {
		return b.loadFile(ctx, m, m.Path)
	}
	if !info.IsDir() { // for -f, the caller has already read such a path into Inline
		return content{}, notAFile(m.Path)
	}
	files, err := b.listFiles(m.Path, m.Recursive)
	if err != nil {
		return content{}, err
	}
	return b.loadFiles(ctx, m, files)
}

// loadFiles reads all files, so that one error can report the faults of every file.
func (b Builder) loadFiles(ctx context.Context, m Manifest, files []string) (content, error) {
	var all content
	var errs []error
	for _, file := range files {
		if err := ctx.Err(); err != nil {
			return content{}, err
		}
		set, err := b.loadFile(ctx, m, file)
		errs = append(errs, err)
		all.add(set)
	}
	return all, errors.Join(errs...)
}

func (b Builder) loadFile(ctx context.Context, m Manifest, file string) (content, error) {
	text, err := b.Files.ReadText(file)
	if err != nil {
		return content{}, err
	}
	return b.load(ctx, m, text, file)
}

func (b Builder) loadStream(ctx context.Context, m Manifest, r io.Reader, file string) (content, error) {
	data, err := inputfile.ReadAll(r, inputfile.MaxBytes)
	if err != nil {
		return content{}, fmt.Errorf("read %s: %w", file, err)
	}
	return b.load(ctx, m, inputfile.Decode(data), file)
}

// load parses the documents of a decoded text. They may include kapp configuration.
func (b Builder) load(ctx context.Context, m Manifest, data []byte, file string) (content, error) {
	if b.skips(func(word string) bool { return bytes.Contains(data, []byte(word)) }) {
		return content{isIncomplete: true}, nil
	}
	data, err := b.decrypt(ctx, m, data, file)
	if err != nil {
		return content{}, err
	}
	if isBlank(data) {
		return content{emptyFiles: []string{file}}, nil
	}
	loader := &rules.Loader{Lenient: b.Lenient}
	found, set, err := loader.Load(data, file)
	for _, w := range loader.Warnings {
		set.Warnings = append(set.Warnings, w.Warning())
	}
	return content{Set: set, rules: found}, err
}

// isBlank reports whether a file has no content at all. A file that only has comments was
// written on purpose.
func isBlank(data []byte) bool {
	return len(bytes.TrimSpace(data)) == 0
}

// listFiles lists the files of a directory that may contain objects, sorted by path. It
// follows links, but reads each directory only once, so that loops of links end.
func (b Builder) listFiles(dir string, recursive bool) ([]string, error) {
	l := lister{tree: b.Files, recursive: recursive, seen: map[string]bool{}}
	if err := l.list(dir); err != nil {
		return nil, err
	}
	return l.files, errors.Join(l.errs...)
}

type lister struct {
	tree      *git.Tree
	recursive bool
	// seen contains the real paths of the directories that were read.
	seen  map[string]bool
	files []string
	errs  []error
}

func (l *lister) list(dir string) error {
	canonical, err := l.tree.Resolve(dir)
	if err != nil {
		return err
	}
	if l.seen[canonical] {
		return nil
	}
	l.seen[canonical] = true
	entries, err := l.tree.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := l.visitEntry(filepath.Join(dir, e.Name())); err != nil {
			l.errs = append(l.errs, err)
		}
	}
	return nil
}

func (l *lister) visitEntry(path string) error {
	if !l.recursive && !HasObjectSuffix(path) {
		return nil
	}
	info, err := l.tree.Stat(path)
	switch {
	case err != nil && !HasObjectSuffix(path):
		return nil // a dangling link to a file that would be skipped
	case err != nil:
		return err
	case info.IsDir() && l.recursive:
		return l.list(path)
	case info.IsDir() || !HasObjectSuffix(path):
		return nil
	case !info.Mode().IsRegular(): // reading a pipe would block
		return notAFile(path)
	case l.isOwnFile(path):
		return nil
	case isKustomization(filepath.Base(path)):
		return fmt.Errorf("%s is a kustomization: use type kustomize or -k for its directory", path)
	case l.isChartFile(path):
		return fmt.Errorf("%s is a Helm chart: use --chart %[1]s, or list it in a tazuna.yaml with \"type: helm\"",
			filepath.Dir(path))
	}
	l.files = append(l.files, path)
	return nil
}

// notAFile returns the error for pipes, sockets and devices. Reading them might never
// end.
func notAFile(path string) error {
	return fmt.Errorf("%s is a pipe, a socket or a device: wanted a file", path)
}

// HasObjectSuffix reports whether the file extension is one that is read from a
// directory.
func HasObjectSuffix(path string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path)))
}

// isOwnFile reports whether the file is a tazuna.yaml, which may be in the same
// directory as the objects.
func (l *lister) isOwnFile(path string) bool {
	if !slices.Contains([]string{"tazuna.yaml", "tazuna.yml"}, filepath.Base(path)) {
		return false
	}
	data, err := l.tree.ReadText(path)
	return err == nil && config.IsTazunaFile(data)
}

// isChartFile reports whether the file describes a Helm chart. An object with that file name has a
// kind.
func (l *lister) isChartFile(path string) bool {
	if filepath.Base(path) != "Chart.yaml" {
		return false
	}
	var head struct{ Kind, Name string }
	data, err := l.tree.ReadText(path)
	return err == nil && yamlio.Unmarshal(data, path, &head) == nil && head.Kind == "" && head.Name != ""
}

// emptyReason describes where Build looked for objects.
func (b Builder) emptyReason(m Manifest) string {
	info, err := b.Files.Stat(m.Path)
	switch {
	case m.Type == TypeKustomize:
		return "the kustomization builds nothing"
	case m.Type != TypeYAML:
		return ""
	case err != nil || !info.IsDir():
		return "no document has content"
	case m.Recursive:
		return "no .yaml, .yml or .json file in the directory or below has an object"
	}
	return "no .yaml, .yml or .json file in the directory has an object. Subdirectories are only read with recursive: true or -R"
}

// valuesHint returns the end of an error about a file that -f may have named as with Helm.
func valuesHint(m Manifest) string {
	name := filepath.Base(m.Path)
	if m.Type != TypeYAML || !strings.HasPrefix(name, "values") || filepath.Ext(name) == "" {
		return ""
	}
	return "\nIf the file has the values of a chart, use --chart with --values, or list it in helm.valueFiles of a tazuna.yaml"
}
