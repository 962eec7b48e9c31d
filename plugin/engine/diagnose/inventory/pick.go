package inventory

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Pick returns the entries for the user's arguments. An argument is KIND/NAME,
// KIND.GROUP/NAME, or a line of the piped `state list`. KIND may also be a plural or a short name.
// namespace restricts the first two forms. If it is empty, all namespaces match. Without
// arguments, Pick returns all entries.
func Pick(ctx context.Context, c Client, rec *state.Record, words []string, namespace string) ([]state.Entry, error) {
	if len(words) == 0 {
		return rec.Entries, nil
	}
	var out []state.Entry
	for _, word := range words {
		found := false
		for _, e := range rec.Entries {
			if !names(ctx, c, word, e.Key, namespace) {
				continue
			}
			found = true
			if !slices.ContainsFunc(out, func(o state.Entry) bool { return o.Key == e.Key }) {
				out = append(out, e)
			}
		}
		if !found {
			return nil, fmt.Errorf("the record of manifest %s lists no %q: wanted KIND/NAME of an object that `state list` shows",
				rec.Manifest, word)
		}
	}
	return out, nil
}

// names reports whether an argument identifies an entry.
func names(ctx context.Context, c Client, word string, k state.Key, namespace string) bool {
	if word == strings.TrimPrefix(k.String(), k.Manifest+"/") {
		return true
	}
	kind, name, ok := strings.Cut(word, "/")
	if !ok || name != k.Name || (namespace != "" && k.Namespace != "" && k.Namespace != namespace) {
		return false
	}
	is := func(have string) bool {
		return strings.EqualFold(kind, have) || strings.EqualFold(kind, have+"."+k.Group)
	}
	if is(k.Kind) {
		return true
	}
	m, err := c.Mapping(ctx, k.Ref().GroupKind(), "") // a kind that isn't served has no other names
	return err == nil && slices.ContainsFunc(m.Names, is)
}

// IsNamedBy reports whether a KIND/NAME, as for Pick, names an object.
func IsNamedBy(ctx context.Context, c Client, word string, ref object.Ref) bool {
	key := state.Key{
		Group:     ref.Group,
		Kind:      ref.Kind,
		Namespace: ref.Namespace,
		Name:      ref.Name,
	}
	return names(ctx, c, word, key, "")
}
