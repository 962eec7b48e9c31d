package secretsource

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// managedLabel is the label that the original tool sets on the outputs of exported
// Secrets.
const managedLabel = "tazuna.pepabo.com/managed-by"

// Exporter writes the values of live Secrets to 1Password, with one item for each
// Secret. It also creates the GenesisSecret files that recreate the Secrets. It never
// changes an existing item.
type Exporter struct {
	// Run starts op. Values are only passed on standard input.
	Run CommandInput
	// Host and Vault are parts of the items' addresses. Note is the text of new items.
	Host, Vault, Note string
}

// Export is one Secret with the data for its item.
type Export struct {
	// Title is NAMESPACE.NAME. A namespace can't contain a dot, so the title is unique.
	Title string
	// File is the GenesisSecret file. It contains no values.
	File []byte
	// Exists is set if the vault already has an item with this title.
	Exists bool

	values Values
}

// Prepare creates the Export for a live Secret. titles is the result of Titles. The
// error explains why the Secret can't be exported, and contains no value.
func (e *Exporter) Prepare(secret map[string]any, titles map[string]int) (Export, error) {
	o := object.Object{Body: secret}
	out := Export{Title: o.Namespace() + "." + o.Name(), values: Values{}}
	data, _ := secret["data"].(map[string]any)
	if len(data) == 0 {
		return out, errors.New("the Secret has no values")
	}
	for key, value := range data {
		text, _ := value.(string)
		raw, err := base64.StdEncoding.DecodeString(text)
		if err != nil || !utf8.Valid(raw) || strings.ContainsRune(string(raw), 0) {
			return out, fmt.Errorf("the value of %q is binary, and an item can only store text", key)
		}
		out.values[key] = string(raw)
	}
	count := titles[out.Title]
	switch {
	case count > 1:
		return out, fmt.Errorf("vault %s has %d items with the title %q", e.Vault, count, out.Title)
	default:
		out.Exists = count == 1
	}
	var err error
	out.File, err = e.describe(o, out)
	return out, err
}

// describe creates the GenesisSecret file. It also parses the result, to make sure that
// the file is valid.
func (e *Exporter) describe(o object.Object, out Export) ([]byte, error) {
	items := map[string]any{}
	for key := range out.values {
		items[key] = map[string]any{"mapTo": key}
	}
	secretType, _ := o.Body["type"].(string)
	if secretType == "" {
		secretType = opaque
	}
	labels := map[string]any{}
	for key, value := range o.Unstructured().GetLabels() {
		if key != applySetLabel {
			labels[key] = value
		}
	}
	labels[managedLabel] = "tazuna"
	text, err := yamlio.Encode(map[string]any{
		"apiVersion": config.APIVersion, "kind": "GenesisSecret",
		"spec": map[string]any{
			"provider": config.DefaultProvider,
			"secrets": []any{map[string]any{
				"uri": "op://" + e.Host + "/" + e.Vault + "/" + out.Title, "preferLabel": true, "items": items,
			}},
			"outputs": []any{map[string]any{"kubernetesSecret": map[string]any{
				"namespace": o.Namespace(), "name": o.Name(), "type": secretType, "labels": labels,
			}}},
		},
	})
	if err != nil {
		return nil, err
	}
	s, _, err := Parse(text, out.Title+".yaml", false)
	if err != nil {
		return nil, err
	}
	return text, (&onePassword{}).Check(s.Sources[0])
}

// applySetLabel links an object to its ApplySet. A recreated Secret gets its own label.
const applySetLabel = "applyset.kubernetes.io/part-of"

// OnlyVault returns the name of the user's only vault. It fails if the user has several.
func OnlyVault(ctx context.Context, run Command) (string, error) {
	answer, err := run(ctx, "op", "--format", "json", "vault", "list")
	if err != nil {
		return "", fmt.Errorf("list vaults: %w", err)
	}
	var vaults []struct {
		Name string `json:"name"`
	}
	if err := json.Unmarshal(answer, &vaults); err != nil {
		return "", errors.New("list vaults: the output of op isn't a JSON list")
	}
	if len(vaults) == 0 {
		return "", errors.New("op lists no vault: create one, or check op's account")
	}
	var names []string
	for _, v := range vaults {
		names = append(names, v.Name)
	}
	if len(names) > 1 {
		return "", fmt.Errorf("op lists %d vaults: use --vault with one of %s", len(names), strings.Join(names, ", "))
	}
	return names[0], nil
}

// Titles counts the items of the vault by title.
func (e *Exporter) Titles(ctx context.Context) (map[string]int, error) {
	if err := checkWord(e.Vault); err != nil {
		return nil, fmt.Errorf("vault %q: %w", e.Vault, err)
	}
	answer, err := e.Run(ctx, nil, "op", "--format", "json", "item", "list", "--vault", e.Vault)
	if err != nil {
		return nil, fmt.Errorf("list the items of vault %s: %w", e.Vault, err)
	}
	var items []struct {
		Title string `json:"title"`
	}
	if err := json.Unmarshal(answer, &items); err != nil {
		return nil, fmt.Errorf("list the items of vault %s: the output of op isn't a JSON list of items", e.Vault)
	}
	titles := map[string]int{}
	for _, i := range items {
		titles[i.Title]++
	}
	return titles, nil
}

// Store creates the item if it doesn't exist. It then reads the item and compares the
// values. The error lists the keys of values that differ.
func (e *Exporter) Store(ctx context.Context, x Export) error {
	if !x.Exists {
		if err := e.create(ctx, x); err != nil {
			return fmt.Errorf("create the item %q in vault %s: %w", x.Title, e.Vault, err)
		}
	}
	op := &onePassword{run: func(ctx context.Context, name string, args ...string) ([]byte, error) {
		return e.Run(ctx, nil, name, args...)
	}}
	fields, err := op.fields(ctx, vaultItem{vault: e.Vault, item: x.Title}, true)
	if err != nil {
		return err
	}
	var wrong []string
	for _, key := range slices.Sorted(maps.Keys(x.values)) {
		have, ok := fields.Values[key]
		if !ok || have != x.values[key] || slices.Contains(fields.Ambiguous, key) {
			wrong = append(wrong, key)
		}
	}
	if len(wrong) > 0 {
		return fmt.Errorf("item %q of vault %s differs from the Secret, or has several fields, for %s",
			x.Title, e.Vault, strings.Join(wrong, ", "))
	}
	return nil
}

// create creates the item. It removes values from op's error message, because op
// received them.
func (e *Exporter) create(ctx context.Context, x Export) error {
	type field struct {
		ID      string `json:"id"`
		Label   string `json:"label"`
		Type    string `json:"type"`
		Purpose string `json:"purpose,omitempty"`
		Value   string `json:"value"`
	}
	fields := []field{{ID: "notesPlain", Label: "notesPlain", Type: "STRING", Purpose: "NOTES", Value: e.Note}}
	var values []string
	for _, key := range slices.Sorted(maps.Keys(x.values)) {
		fields = append(fields, field{ID: key, Label: key, Type: "CONCEALED", Value: x.values[key]})
		values = append(values, x.values[key])
	}
	item, err := json.Marshal(map[string]any{"title": x.Title, "category": "SECURE_NOTE", "fields": fields})
	if err != nil {
		return errors.New("can't encode the values as JSON")
	}
	if _, err := e.Run(ctx, item, "op", "--format", "json", "item", "create", "--vault", e.Vault, "-"); err != nil {
		return mask.ScrubError(err, mask.AsSecret(values))
	}
	return nil
}
