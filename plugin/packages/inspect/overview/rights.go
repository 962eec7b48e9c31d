package overview

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Messages of the API server about missing rights.
var (
	deniedWords     = regexp.MustCompile(`User "([^"]+)" cannot (\w+) resource "([^"]+)" in API group "([^"]*)" in the namespace`)
	escalationWords = regexp.MustCompile(`user "([^"]+)" \(groups=.*\) is attempting to grant RBAC permissions not currently held`)
)

// adviseOnRight names the role to extend if an error is about a missing right. Otherwise it returns "".
func adviseOnRight(why string) string {
	var user, rule string
	found := deniedWords.FindStringSubmatch(why)
	if found != nil {
		verbs := "get, list, watch, create, update, patch, delete" // an application needs all of them sooner or later
		if strings.Contains(found[3], "/") {
			verbs = found[2]
		}
		user = found[1]
		rule = fmt.Sprintf("{apiGroups: [%q], resources: [%s], verbs: [%s]}", found[4], found[3], verbs)
	} else if found := escalationWords.FindStringSubmatch(why); found != nil {
		user = found[1]
		rule = "the rules of the package's Role, because a user can grant only its own permissions"
	} else {
		return ""
	}
	if !strings.HasPrefix(user, "system:serviceaccount:") || !strings.HasSuffix(user, ":"+api.ControllerName) {
		return fmt.Sprintf("Extend a role of the user %s with:\n  %s", user, rule)
	}
	return fmt.Sprintf("Extend the ClusterRole %s. To do so, create a ClusterRole with the label %s=true and:\n  %s\n"+
		"If the controller was installed with --rbac=none, extend your own role instead.", api.ApplicationsRole, api.LabelAggregate, rule)
}
