package state

import (
	"bytes"
	"compress/gzip"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const (
	// MaxHookBytes limits the packed hooks of a record, since they share a Secret with its bodies.
	MaxHookBytes         = 32 << 10
	maxUnpackedHookBytes = 4 << 20
)

// HookBody is a hook of the last successful apply. It is no entry, so only a diff uses it.
type HookBody struct {
	// Body, Hidden and Outlines are as in Entry.
	Body     map[string]any `json:"body"`
	Hidden   []object.Path  `json:"hidden,omitempty"`
	Outlines mask.Outlines  `json:"outlines,omitempty"`
	// Template is the name of the chart's file.
	Template string `json:"template,omitempty"`
}

// PackHook returns an element of Rendering.HookBodies. It fails if a secret value can't be hashed.
func PackHook(body map[string]any, template string, hasher mask.Hasher) ([]byte, error) {
	keyed, err := hasher.Keyed(body)
	if err != nil {
		return nil, err
	}
	stored := HookBody{Body: keyed, Hidden: hasher.Hidden(body), Outlines: hasher.Outlines(body), Template: template}
	return stored.pack()
}

func (stored HookBody) pack() ([]byte, error) {
	if !IsStorable(stored.Body, stored.Hidden) {
		return nil, errors.New("it may have a secret value without a hash")
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if err := json.NewEncoder(w).Encode(stored); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return packed.Bytes(), nil
}

// UnpackHooks returns the stored hooks. A damaged one counts as missing.
func (r Rendering) UnpackHooks() (hooks []HookBody) {
	for _, packed := range r.HookBodies {
		hook, err := unpackHook(packed)
		if err == nil {
			hooks = append(hooks, hook)
		}
	}
	return hooks
}

func unpackHook(packed []byte) (HookBody, error) {
	text, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return HookBody{}, err
	}
	var stored struct {
		HookBody
		Text json.RawMessage `json:"body"` // object.DecodeJSON keeps the types of numbers
	}
	if err := json.NewDecoder(io.LimitReader(text, maxUnpackedHookBytes)).Decode(&stored); err != nil {
		return HookBody{}, err
	}
	stored.Body, err = object.DecodeJSON(stored.Text)
	return stored.HookBody, err
}

// WithoutHookBodies returns renderings for a revision. A rollback runs no hooks, so it leaves those of the record.
func WithoutHookBodies(renderings []Rendering) []Rendering {
	out := slices.Clone(renderings)
	for i := range out {
		out[i].HookBodies = nil
	}
	return out
}

// HashHook returns an element of HookHashes for the JSON of a hook.
func HashHook(key, text []byte) string {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte("hook "))
	mac.Write(text)
	return hex.EncodeToString(mac.Sum(nil)[:16])
}
