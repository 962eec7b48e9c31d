package secretsource

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/sync/singleflight"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// onePassword reads items with 1Password's command op. It is safe for concurrent use
// and reads each item only once.
type onePassword struct {
	run   Command
	calls singleflight.Group

	mu    sync.Mutex
	known map[vaultItem][]opField
}

type vaultItem struct{ vault, item string }

// opField holds the parts of op's field description that this package uses.
type opField struct {
	ID    string `json:"id"`
	Label string `json:"label"`
	Value string `json:"value"`
	// Type is CONCEALED for passwords. Texts, addresses and other fields have other
	// types.
	Type string `json:"type"`
}

// open reports whether 1Password displays the field's value without concealing it.
func (f opField) open() bool {
	concealed := f.Type == "" ||
		f.Type == "CONCEALED" ||
		f.Type == "OTP" ||
		f.Type == "CREDIT_CARD_NUMBER" ||
		f.Type == "SSHKEY"
	return !concealed && !mask.IsSecretName(f.ID) && !mask.IsSecretName(f.Label)
}

// Check implements Provider.
func (o *onePassword) Check(s Source) error {
	_, err := parseURI(s.URI)
	return err
}

// Fetch implements Provider.
func (o *onePassword) Fetch(ctx context.Context, s Source) (Fields, error) {
	of, err := parseURI(s.URI)
	if err != nil {
		return Fields{}, err
	}
	return o.fields(ctx, of, s.PreferLabel)
}

// parseURI parses op://HOST/VAULT/ITEM. The host is only information for readers,
// because op knows its own account. op's own notation has no host, and would be parsed
// as another item.
func parseURI(uri string) (vaultItem, error) {
	wanted := func(reason string) error {
		return fmt.Errorf("uri: %s: wanted op://HOST/VAULT/ITEM, found %q", reason, uri)
	}
	u, err := url.Parse(uri)
	if err != nil {
		return vaultItem{}, wanted("not a URI")
	}
	parts := strings.Split(strings.TrimPrefix(u.Path, "/"), "/")
	switch {
	case uri == "":
		return vaultItem{}, errors.New("uri: missing: wanted op://HOST/VAULT/ITEM")
	case u.Scheme != "op":
		return vaultItem{}, wanted("another scheme")
	case u.Host == "":
		return vaultItem{}, wanted("no host")
	case len(parts) != 2:
		return vaultItem{}, wanted("other parts")
	}
	for _, part := range parts {
		if err := checkWord(part); err != nil {
			return vaultItem{}, wanted(err.Error())
		}
	}
	return vaultItem{vault: parts[0], item: parts[1]}, nil
}

// checkWord validates the name of a vault or item. The allowed characters can't form an
// option of op or a path.
func checkWord(word string) error {
	if word == "" {
		return errors.New("an empty name")
	}
	for _, c := range word {
		if !unicode.IsLetter(c) && !unicode.IsNumber(c) && !strings.ContainsRune("_.- ", c) {
			return fmt.Errorf("the character %q in a name", c)
		}
	}
	if strings.HasPrefix(word, "-") {
		return errors.New("a name that begins with '-'")
	}
	return nil
}

// fields returns the fields of an item by ID, or by label if label is set.
func (o *onePassword) fields(ctx context.Context, of vaultItem, label bool) (Fields, error) {
	for _, word := range []string{of.vault, of.item} {
		if err := checkWord(word); err != nil {
			return Fields{}, fmt.Errorf("item %q of vault %q: %w", of.item, of.vault, err)
		}
	}
	item, err := o.item(ctx, of)
	if err != nil {
		return Fields{}, fmt.Errorf("item %q of vault %q: %w", of.item, of.vault, err)
	}
	out := Fields{Values: Values{}}
	for _, f := range item {
		name := f.ID
		if label {
			name = f.Label
		}
		_, twice := out.Values[name]
		if twice && !slices.Contains(out.Ambiguous, name) {
			out.Ambiguous = append(out.Ambiguous, name)
		}
		out.Values[name] = f.Value
		if f.open() {
			out.Open = append(out.Open, name)
		}
	}
	return out, nil
}

// item returns the fields of an item and reads it if necessary. A failure isn't
// remembered.
func (o *onePassword) item(ctx context.Context, of vaultItem) ([]opField, error) {
	// recall is inside of the call, so that a call that starts just after another one
	// has ended finds its result.
	answer, err, _ := o.calls.Do(of.vault+"/"+of.item, func() (any, error) {
		if fields, known := o.findCached(of); known {
			return fields, nil
		}
		fields, err := o.fetchItem(ctx, of)
		if err != nil {
			return fields, err
		}
		o.cacheItem(of, fields)
		return fields, nil
	})
	if err != nil {
		return nil, err
	}
	fields, _ := answer.([]opField)
	return fields, nil
}

func (o *onePassword) findCached(of vaultItem) ([]opField, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	fields, known := o.known[of]
	return fields, known
}

func (o *onePassword) cacheItem(of vaultItem, fields []opField) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.known == nil {
		o.known = map[vaultItem][]opField{}
	}
	o.known[of] = fields
}

func (o *onePassword) fetchItem(ctx context.Context, of vaultItem) ([]opField, error) {
	out, err := o.run(ctx, "op", "--format", "json", "item", "get", "--vault", of.vault, of.item)
	if err != nil {
		return nil, err
	}
	var item struct {
		Fields []opField `json:"fields"`
	}
	if err := json.Unmarshal(out, &item); err != nil {
		return nil, errors.New("the output of op isn't an item in JSON") // err may quote the answer
	}
	return item.Fields, nil
}
