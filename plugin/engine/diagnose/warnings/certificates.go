package warnings

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// minValidity is the remaining life below which a certificate gets a warning.
const minValidity = 7 * 24 * time.Hour

// mayHaveCertificate reports whether an object serves or mounts the Secret that a link names.
func mayHaveCertificate(l links.Link) bool {
	return l.Target.GroupKind() == kinds.Secret && (l.Use == links.AsCertificate || l.Use == links.AsVolume)
}

// checkCertificate reports the certificate in a Secret if it has expired, or will soon.
func checkCertificate(secret map[string]any, now time.Time) []finding {
	certificate := readCertificate(secret)
	if certificate == nil {
		return nil
	}
	margin := minValidity
	remedy := cause.Remedy{Advice: "renew the certificate"}
	ref := object.RefOf(secret)
	if fields.TextAt(secret, "metadata", "annotations", "cert-manager.io/certificate-name") != "" {
		// A healthy certificate may live for a day. cert-manager renews it when a third of its life is left.
		margin = min(margin, certificate.NotAfter.Sub(certificate.NotBefore)/4)
		remedy = cause.Remedy{
			Advice:  "find out why cert-manager doesn't renew it",
			Command: []string{"describe", "certificates.cert-manager.io", "-n", ref.Namespace},
		}
	}
	if certificate.NotAfter.Sub(now) > margin {
		return nil
	}
	verb := "expires"
	if now.After(certificate.NotAfter) {
		verb = "expired"
	}
	end := certificate.NotAfter.UTC().Format("2006-01-02 at 15:04 MST")
	text := fmt.Sprintf("the certificate in Secret %s %s on %s", ref.Name, verb, end)
	return []finding{{kind: TypeLink, text: text, remedy: remedy}}
}

// checkHosts reports the hosts of an Ingress that name a Secret, and that its certificate doesn't cover.
func checkHosts(ingress, secret map[string]any) []finding {
	const maxHosts = 3
	name := object.RefOf(secret).Name
	certificate := readCertificate(secret)
	var uncovered []string
	for _, entry := range fields.MapsAt(fields.MapAt(ingress, "spec"), "tls") {
		if certificate == nil || entry["secretName"] != name {
			continue
		}
		hosts, _ := entry["hosts"].([]any)
		for _, host := range hosts {
			if certificate.VerifyHostname(fmt.Sprint(host)) != nil {
				uncovered = append(uncovered, fmt.Sprint(host))
			}
		}
	}
	if len(uncovered) == 0 {
		return nil
	}
	return []finding{{
		kind:   TypeLink,
		text:   "the certificate in Secret " + name + " doesn't cover " + wording.List(uncovered, maxHosts),
		remedy: cause.Remedy{Advice: "get a certificate for these hosts, or correct them in spec.tls"},
	}}
}

// readCertificate returns the first certificate of a TLS Secret, or nil. The rest of its chain may have expired
// without harm, since clients find their own way to a root.
func readCertificate(secret map[string]any) *x509.Certificate {
	data, isBase64 := object.DecodeBase64(fields.TextAt(secret, "data", corev1.TLSCertKey))
	if !isBase64 {
		return nil
	}
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			return certificate
		}
	}
	return nil
}
