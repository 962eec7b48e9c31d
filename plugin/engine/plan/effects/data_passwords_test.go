package effects

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestNewInstallationNeedsTheKeptPassword(t *testing.T) {
	const (
		claim  = "PersistentVolumeClaim data spec: {volumeName: pv}\n"
		mark   = "meta: {annotations: {tazuna.pepabo.com/kept-for: shop, tazuna.pepabo.com/kept-with: n/data}}"
		secret = "Secret db " + mark + ", data: {password: YQ==, note: YQ==}\n"
		// certificate is the base64 of the first line of a certificate.
		certificate = "LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0t"
	)
	hash := func(letter string) string {
		return "password: " + base64.StdEncoding.EncodeToString([]byte("ann:$2a$10$"+strings.Repeat(letter, 53)))
	}
	workload := web("Deployment", "volumeMounts: [{name: d, mountPath: /d}], env: [{name: P, valueFrom: {secretKeyRef: {name: db, key: password}}}]",
		"volumes: [{name: d, persistentVolumeClaim: {claimName: data}}]")
	stop := texts("warning Secret n/db loses its live password, which Deployment n/web needs for its earlier data in PVC data. " +
		"To keep the data, use the live value. To start without it, first delete that PVC")
	install := func(files, others string, want []string, edits ...string) scenario {
		return scenario{files: files, edits: edits, added: workload, others: others, want: want, editPlan: func(p *plan.Plan) {
			for _, o := range p.Objects {
				o.Manifest = "shop"
			}
		}}
	}
	checkScenarios(t, "data", map[string]scenario{
		"another password":      install(secret, claim, stop, "password: YQ==", "password: Yg=="),
		"an empty password":     install(secret, claim, stop, "password: YQ==", "password: ''"),
		"an unread key":         install(secret, claim, nil, "note: YQ==", "note: Yg=="),
		"a certificate":         install(secret, claim, nil, "password: YQ==", "password: "+certificate),
		"another salt":          install(strings.Replace(secret, "password: YQ==", hash("a"), 1), claim, nil, hash("a"), hash("b")),
		"a hash for a password": install(secret, claim, stop, "password: YQ==", hash("b")),
		"the PVC is deleted":    install(secret, "", nil, "password: YQ==", "password: Yg=="),
		"kept for another PVC":  install(strings.Replace(secret, "n/data", "n/logs", 1), claim, nil, "password: YQ==", "password: Yg=="),
		"not kept":              install(strings.Replace(secret, mark+", ", "", 1), claim, nil, "password: YQ==", "password: Yg=="),
	})
}
