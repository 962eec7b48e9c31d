package rollback

import (
	"bytes"
	"crypto/x509"
	"slices"
	"strings"

	"k8s.io/client-go/util/cert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// bundleField has the certificates with which the API server checks a webhook or an extension server.
const bundleField = "caBundle"

// followCertificates gives each caBundle the value that matches the certificate in its Secret after the rollback.
func (r *Restoration) followCertificates(live map[object.Ref]Live) {
	var kept, restored []map[string]any
	for _, ref := range r.listKeptSecrets() {
		if isSecret(ref) && live[ref].Body != nil {
			kept = append(kept, live[ref].Body)
		}
	}
	for i, o := range r.Objects {
		if isSecret(o.Ref()) && slices.Contains(r.restored, o.Ref()) {
			restored = append(restored, object.FoldStringData(o.Body))
		}
		if len(kept) > 0 && hasBundle(o.Body) {
			r.Objects[i].Body = takeBundles(o.Body, live[o.Ref()].Body, isNeededBy(kept))
		}
	}
	if len(restored) > 0 {
		r.certifyDefinitions(live, restored)
	}
}

// certifyDefinitions writes the definitions whose conversion webhook gets an earlier certificate. All their other
// fields stay as they were last applied.
func (r *Restoration) certifyDefinitions(live map[object.Ref]Live, secrets []map[string]any) {
	for _, e := range r.destination.sortEntries() {
		ref := e.Key.Ref()
		now, _ := r.destination.Record.Find(ref)
		if !kinds.IsDefinition(ref) || live[ref].Body == nil || !hasBundle(now.LastApplied()) {
			continue
		}
		current := takeBundles(r.reveal(now, live[ref].Body), live[ref].Body, func(_, _ string) bool { return true })
		desired := takeBundles(current, r.revealEarlier(e, e.LastApplied(), nil), isNeededBy(secrets))
		if containsHash(desired) || object.Equal(current, desired) {
			continue
		}
		r.Kept = slices.DeleteFunc(r.Kept, func(kept object.Ref) bool { return kept == ref })
		r.certified = append(r.certified, ref)
		now.Key.Manifest = e.Key.Manifest
		r.add(now, desired)
	}
}

func changesOnlyBundles(o *plan.Object) bool {
	return !slices.ContainsFunc(o.Differences, func(d plan.Difference) bool {
		return !strings.HasSuffix(d.Path, "."+bundleField)
	})
}

func hasBundle(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		if _, isText := v[bundleField].(string); isText {
			return true
		}
		for _, item := range v {
			if hasBundle(item) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(v, hasBundle)
	}
	return false
}

// takeBundles returns a copy of a body with those bundles of another version that the function prefers.
func takeBundles(body, other map[string]any, prefers func(own, other string) bool) map[string]any {
	out := object.Copy(body)
	var walk func(value, other any)
	walk = func(value, other any) {
		switch v := value.(type) {
		case map[string]any:
			own, hasOwn := v[bundleField].(string)
			theirs, found := object.Field(other, bundleField).(string)
			if hasOwn && found && prefers(own, theirs) {
				v[bundleField] = theirs
			}
			for key, item := range v {
				walk(item, object.Field(other, key))
			}
		case []any:
			find := matchItems(v, other)
			for i, item := range v {
				walk(item, find(i))
			}
		}
	}
	walk(out, other)
	return out
}

// isNeededBy prefers the other bundle if only that one accepts the certificate of one of the Secrets.
func isNeededBy(secrets []map[string]any) func(own, other string) bool {
	return func(own, other string) bool {
		return slices.ContainsFunc(secrets, func(secret map[string]any) bool {
			return accepts(other, secret) && !accepts(own, secret)
		})
	}
}

// accepts reports whether a Secret has the content of a bundle, or a certificate that the bundle has signed.
func accepts(bundle string, secret map[string]any) bool {
	trusted, _ := object.DecodeBase64(bundle) // other text accepts nothing
	if len(trusted) == 0 {
		return false
	}
	authorities, _ := cert.ParseCertsPEM(trusted) // the contents are still compared
	isTrusted := func(c *x509.Certificate) bool {
		return slices.ContainsFunc(authorities, func(ca *x509.Certificate) bool {
			return c.Equal(ca) || c.CheckSignatureFrom(ca) == nil
		})
	}
	for key := range fields.MapAt(secret, "data") {
		value, _ := object.DecodeBase64(fields.TextAt(secret, "data", key))
		certificates, _ := cert.ParseCertsPEM(value) // most values aren't certificates
		if bytes.Equal(bytes.TrimSpace(value), bytes.TrimSpace(trusted)) || slices.ContainsFunc(certificates, isTrusted) {
			return true
		}
	}
	return false
}
