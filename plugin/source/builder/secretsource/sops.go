package secretsource

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// EncryptedMark begins every value that SOPS has encrypted.
const EncryptedMark = "ENC[AES256_GCM,"

var (
	envChecksum = regexp.MustCompile(`(?m)^sops_mac=ENC\[`)
	iniChecksum = regexp.MustCompile(`(?ms)^\[sops\]\r?$.*^mac\s*=\s*ENC\[`)
	// assignment matches a line of an env file.
	assignment = regexp.MustCompile(`(?m)^[ \t]*(?:export +)?[\w.-]+[ \t]*=(.*)$`)
)

// SOPSFormat returns the format of a file that SOPS has encrypted: yaml, json, dotenv, ini or binary.
// It returns "" for other files, and for a SopsSecret, which an operator decrypts in the cluster.
func SOPSFormat(data []byte, name string) string {
	switch {
	case !bytes.Contains(data, []byte(EncryptedMark)):
		return ""
	case envChecksum.Match(data):
		return "dotenv"
	case iniChecksum.Match(data):
		return "ini"
	}
	all, _ := yamlio.Scan(data) // the reader of the file reports a syntax error
	isEncrypted := func(n *yamlio.Node) bool {
		return child(child(n, "sops"), "mac").Value != "" && child(n, "kind").Value != "SopsSecret"
	}
	switch {
	case !slices.ContainsFunc(all, isEncrypted):
		return ""
	case !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")):
		return "yaml"
	// sops stores a file of an unknown format as JSON with the one value "data". As for sops, the name
	// tells it from a JSON file with only that key.
	case len(all[0].Content) == 4 && child(all[0], "data").Kind == yamlio.ScalarNode && filepath.Ext(name) != ".json":
		return "binary"
	}
	return "json"
}

// Decrypt decrypts a file with the program sops, and lists the values that were encrypted. It
// returns other files unchanged. Plain text is never written to a disk.
func Decrypt(ctx context.Context, run Command, data []byte, name string) (plain []byte, secrets []string, err error) {
	format := SOPSFormat(data, name)
	if format == "" {
		return data, nil, nil
	}
	file, err := os.CreateTemp("", "tazuna-sops-") // the data may come from a pipe
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, os.Remove(file.Name())) }()
	_, err = file.Write(data)
	if err = errors.Join(err, file.Close()); err == nil {
		plain, err = run(ctx, "sops", "--input-type", format, "--output-type="+format, "--decrypt", file.Name())
	}
	if err != nil {
		return nil, nil, fmt.Errorf("decrypt %s: %w", name, err)
	}
	switch format {
	case "dotenv", "ini":
		return plain, decryptedLines(string(data), string(plain)), nil
	case "binary":
		plain = inputfile.Decode(plain)
		return plain, listAllValues(plain), nil
	}
	before, _ := yamlio.Scan(data)
	after, err := yamlio.Scan(plain)
	if err != nil || len(before) != len(after) {
		return nil, nil, fmt.Errorf("decrypt %s: the output of sops doesn't match the documents of the file", name)
	}
	for i := range after {
		secrets = append(secrets, findDecryptedValues(before[i], after[i], child(after[i], "kind").Value)...)
	}
	return plain, secrets, nil
}

// decryptedLines lists the values of the keys that are encrypted in before.
func decryptedLines(before, after string) []string {
	isEncrypted := map[string]bool{}
	for line := range strings.Lines(before) {
		key, value, _ := strings.Cut(line, "=")
		if strings.HasPrefix(strings.TrimSpace(value), EncryptedMark) {
			isEncrypted[strings.TrimSpace(key)] = true
		}
	}
	var all []string
	for line := range strings.Lines(after) {
		key, value, _ := strings.Cut(line, "=")
		if isEncrypted[strings.TrimSpace(key)] {
			all = append(all, unquote(strings.TrimSpace(value)))
		}
	}
	return all
}

// listAllValues lists the values of a file that was encrypted as a whole. It may be an env file, YAML
// or JSON.
func listAllValues(plain []byte) []string {
	var all []string
	for _, line := range assignment.FindAllSubmatch(plain, -1) {
		all = append(all, unquote(strings.TrimSpace(string(line[1]))))
	}
	documents, _ := yamlio.Scan(plain) // the reader of the file reports a syntax error
	for _, root := range documents {
		all = append(all, findDecryptedValues(&yamlio.Node{}, root, child(root, "kind").Value)...)
	}
	return all
}

// identity matches the paths of fields that name an object. Every message shows them.
var identity = regexp.MustCompile(`^(\w+\.(apiVersion|kind|metadata\.name(space)?)|Secret\.type)$`)

// findDecryptedValues lists the scalars that differ from those in the encrypted file. path begins with the
// kind of the object, if the file has one.
func findDecryptedValues(before, after *yamlio.Node, path string) []string {
	var all []string
	for i, c := range after.Content {
		switch {
		case after.Kind == yamlio.MappingNode && i%2 == 1:
			key := after.Content[i-1].Value
			all = append(all, findDecryptedValues(child(before, key), c, path+"."+key)...)
		case after.Kind == yamlio.MappingNode:
		case len(before.Content) == len(after.Content):
			all = append(all, findDecryptedValues(before.Content[i], c, path)...)
		default: // an encrypted comment is an item of its list
			all = append(all, findDecryptedValues(&yamlio.Node{}, c, path)...)
		}
	}
	if after.Value == before.Value || identity.MatchString(path) {
		return all
	}
	raw, err := base64.StdEncoding.DecodeString(after.Value)
	if err == nil && strings.HasPrefix(path, "Secret.data.") {
		all = append(all, string(raw))
	}
	return append(all, after.Value)
}

// child returns the value of a key, or an empty node.
func child(n *yamlio.Node, key string) *yamlio.Node {
	for i := 0; n.Kind == yamlio.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return &yamlio.Node{}
}
