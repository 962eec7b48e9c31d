package secretsource

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// envFile reads KEY=VALUE lines. Each Fetch reads the file again.
type envFile struct {
	files *git.Tree
	path  string
	run   Command
}

// Check implements Provider. It checks that the file exists.
func (e envFile) Check(Source) error {
	_, err := e.files.Stat(e.path)
	return err
}

// Fetch implements Provider. It ignores the source's URI and PreferLabel.
func (e envFile) Fetch(ctx context.Context, _ Source) (Fields, error) {
	data, err := e.files.ReadText(e.path)
	if err != nil {
		return Fields{}, err
	}
	data, encrypted, err := Decrypt(ctx, e.run, data, e.path)
	if err != nil {
		return Fields{}, err
	}
	values, err := ParseEnvFile(data, e.path)
	fields := Fields{Values: values, Warnings: map[string]string{}}
	for _, m := range trailingComment.FindAllStringSubmatch(string(data), -1) {
		fields.Warnings[m[1]] = fmt.Sprintf("%s: the text after # is part of the value of %s: move the comment to its own line, or quote the value",
			e.path, m[1])
	}
	for name := range values {
		if !mask.IsSecretName(name) && !slices.Contains(encrypted, values[name]) {
			fields.Open = append(fields.Open, name)
		}
	}
	return fields, err
}

var trailingComment = regexp.MustCompile(`(?m)^ *([\w.-]+) *=.* #[^"'\n]*$`)

// ParseEnvFile parses KEY=VALUE lines. It ignores blanks around key and value, empty
// lines, and lines that begin with '#'. It removes one pair of quotes around the value.
// If a key occurs twice, the last value counts. Escapes and multi-line values aren't
// supported. An error contains the number of the line but not its text.
func ParseEnvFile(data []byte, path string) (Values, error) {
	data = inputfile.Decode(data) // it may be the output of sops
	if line, err := inputfile.CheckEncoding(data); err != nil {
		return nil, fmt.Errorf("%s:%d: %w", path, line, err)
	}
	values := Values{}
	number := 0
	for line := range bytes.Lines(data) {
		number++
		text := strings.TrimSpace(string(line))
		if text == "" || strings.HasPrefix(text, "#") {
			continue
		}
		key, value, found := strings.Cut(text, "=")
		key = strings.TrimSpace(key)
		fault := lineFault(key, found)
		if fault != "" {
			return nil, fmt.Errorf("%s:%d: wanted KEY=VALUE: %s", path, number, fault)
		}
		values[key] = unquote(strings.TrimSpace(value))
	}
	return values, nil
}

func lineFault(key string, found bool) string {
	switch {
	case !found:
		return "the line has no ="
	case key == "":
		return "the key is empty"
	case strings.HasPrefix(key, "export "):
		return "export isn't supported"
	case strings.ContainsAny(key, " \t\"'"):
		return "the key has spaces or quotes"
	}
	return ""
}

func unquote(value string) string {
	if len(value) >= 2 && (value[0] == '"' || value[0] == '\'') && value[len(value)-1] == value[0] {
		return value[1 : len(value)-1]
	}
	return value
}
