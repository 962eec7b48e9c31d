package mask

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindInValues returns the secrets among the values that a chart gets from files. Pass them to [NewChartSecrets].
func FindInValues(values map[string]any) (found []string) {
	rewriteScalars(values, func(keys []string, value any) any {
		found = append(found, slice.Filter(leafTexts(value), func(text string) bool { return isFileSecret(keys, text) })...)
		return value
	})
	return found
}

// NewChartSecrets takes the secrets that a chart may have put anywhere in its objects. A value is a secret source if the
// other rules leave it visible in some place. Otherwise a file with that password stays readable, and can be rolled back.
func NewChartSecrets(values []string, bodies []map[string]any) *Secrets {
	values = dropNames(slice.Reject(sortedSet(values), func(value string) bool { return isOrdinary(value, nil) }), bodies)
	all := asGuesses(values)
	if all == nil {
		return nil
	}
	masker := Masker{secrets: FindInManifest(bodies), skipsRandomTexts: true}
	var visible []string
	for _, body := range bodies {
		if object.HasScalar(body, all.In) {
			visible = append(visible, leafTexts(masker.One(body))...)
		}
	}
	return newSecrets(secretLists{values: findPresent(values, visible, asGuesses), passwords: slice.Filter(values, looksRandom)})
}

// ListNamedValues returns the values that an object holds as secrets, by their keys or names. These are all values of a
// Secret, the keys of a ConfigMap and the variables of a workload with secret names, and the passwords in their texts.
// A key or a variable counts by its name alone, so each rendering of a chart has the same ones.
func ListNamedValues(body map[string]any) map[string]string {
	ref := object.RefOf(body)
	switch {
	case object.IsSecret(body):
		return decodeSecret(body)
	case ref.GroupKind() != kinds.ConfigMap && !kinds.IsWorkload(ref):
		return nil
	}
	values := map[string]string{}
	add := func(name, value string) {
		if _, isTaken := values[name]; !isTaken && value != "" {
			values[name] = value
		}
	}
	addSetting := func(name, value string) {
		if mayNameSecretValue(name) && !strings.Contains(value, "\n") {
			add(name, value)
		}
	}
	for key := range fields.MapAt(body, "data") {
		addSetting(key, fields.TextAt(body, "data", key))
	}
	for _, container := range kinds.Containers(kinds.PodSpec(ref, body)) {
		for _, variable := range fields.MapsAt(container, "env") {
			addSetting(fields.TextAt(variable, "name"), fields.TextAt(variable, "value"))
		}
	}
	for _, p := range ListPasswords(object.StripServerFields(body)) {
		add(strings.TrimRight(p.Name, `"':`), p.Value)
	}
	return values
}

// mayNameSecretValue reports whether a generated value under this name is secret.
func mayNameSecretValue(name string) bool {
	isPublicName := harmlessKey.MatchString(name) || descriptiveKey.MatchString(name)
	return (IsSecretName(name) || unclearKey.MatchString(name)) && !isPublicName
}
