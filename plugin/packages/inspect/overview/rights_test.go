package overview

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAdviceNamesTheRoleToExtend(t *testing.T) {
	const account = `"system:serviceaccount:elsewhere:tazuna-packages"`
	for why, want := range map[string]string{
		`User ` + account + ` cannot list resource "certificates" in API group "cert-manager.io" in the namespace "demo"`: `(?s)^Extend the ClusterRole tazuna-packages-applications\..*aggregate-to-controller=true.*apiGroups: \["cert-manager.io"\], resources: \[certificates\], verbs: \[get, list`,
		`User ` + account + ` cannot patch resource "pods/status" in API group "" in the namespace "demo"`:                `\{apiGroups: \[""\], resources: \[pods/status\], verbs: \[patch\]\}`,
		`user ` + account + ` (groups=["a" "b"]) is attempting to grant RBAC permissions not currently held:`:             `(?s)tazuna-packages-applications.*the package's Role`,
		`User "alice" cannot get resource "pods" in API group "" in the namespace "demo"`:                                 `^Extend a role of the user alice with`,
		`pods "web" is forbidden: exceeded quota`:                                                                         `^$`,
	} {
		assert.Regexp(t, want, adviseOnRight(why))
	}
}
