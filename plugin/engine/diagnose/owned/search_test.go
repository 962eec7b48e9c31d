package owned

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// ago returns a quoted time.
func ago(minutes int) string {
	return strconv.Quote(now.Add(-time.Duration(minutes) * time.Minute).Format(time.RFC3339))
}

func spellType(kind string) string {
	versions := map[string]string{
		"Pod": "v1", "Job": "batch/v1", "StatefulSet": "apps/v1", "Ingress": "networking.k8s.io/v1",
		"Certificate": "cert-manager.io/v1", "CertificateRequest": "cert-manager.io/v1",
	}
	return "apiVersion: " + cmp.Or(versions[kind], "example.org/v1") + ", kind: " + kind
}

// newObject takes names of the form KIND/NAME, and the age in minutes. owner may be empty.
func newObject(id, owner string, age int, rest string) string {
	kind, name, _ := strings.Cut(id, "/")
	owners := ""
	if ownerKind, _, hasOwner := strings.Cut(owner, "/"); hasOwner {
		owners = fmt.Sprintf("{%s, uid: %s, controller: true}", spellType(ownerKind), owner)
	}
	return fmt.Sprintf("---\n{%s, metadata: {name: %s, namespace: x, uid: %s, creationTimestamp: %s, ownerReferences: [%s]}, %s}\n",
		spellType(kind), name, id, ago(age), owners, rest)
}

func condition(name, status, reason string, age int) string {
	return fmt.Sprintf("status: {conditions: [{type: %s, status: %q, reason: %s, lastTransitionTime: %s}]}", name, status, reason, ago(age))
}

func ready(age int) string   { return condition("Ready", "True", "Done", age) }
func pending(age int) string { return condition("Ready", "False", "Pending", age) }
func failed(age int) string  { return condition("Ready", "False", "Failed", age) }

func newEvent(kind string) string {
	return newObject("Event/"+kind, "", 0, "type: Warning, involvedObject: {"+spellType(kind)+"}")
}

const (
	selector = "spec: {selector: {matchLabels: {a: b}}}, "
	noImage  = "spec: {containers: [{name: c}]}, status: {phase: Pending, containerStatuses: [{name: c, state: {waiting: {reason: ImagePullBackOff}}}]}"
	atWork   = "spec: {restartPolicy: Never, containers: [{name: c}]}, status: {phase: Running, containerStatuses: [{name: c, ready: true, state: {running: {}}}]}"
	hasEnded = "spec: {restartPolicy: Never}, status: {phase: Failed}"
)

func TestOnlyPresentTroubleCounts(t *testing.T) {
	ingress := newObject("Ingress/web", "", 90, "spec: {tls: []}")
	certificate := func(name, status string) string { return newObject("Certificate/"+name, "Ingress/web", 80, status) }
	request := func(name string, age int, status string) string {
		return newObject("CertificateRequest/"+name, "Certificate/web", age, status)
	}
	db := newObject("Database/db", "", 90, ready(80)) + newEvent("Shard") + newEvent("Job")
	part := func(id string, age int, rest string) string { return newObject(id, "Database/db", age, rest) }
	failedJob := part("Job/save-1", 30, selector+condition("Failed", "True", "BackoffLimitExceeded", 29))
	completeJob := part("Job/save-2", 20, selector+condition("Complete", "True", "Done", 19))
	issued := ingress + certificate("web", ready(70))
	for name, c := range map[string]struct{ objects, want string }{
		"healthy":                  {issued + request("web-1", 70, ready(70)), ""},
		"unready for a moment":     {ingress + certificate("web", pending(9)), ""},
		"unready for ten minutes":  {ingress + certificate("web", pending(10)), "Certificate web"},
		"the deepest comes first":  {ingress + certificate("web", pending(20)) + request("web-1", 20, pending(20)), "CertificateRequest web-1, Certificate web"},
		"a failure comes first":    {issued + request("web-1", 20, pending(20)) + certificate("api", failed(1)), "Certificate api, CertificateRequest web-1"},
		"a failed renewal":         {issued + request("web-2", 1, failed(1)), "CertificateRequest web-2"},
		"an earlier attempt":       {issued + request("web-9", 5, failed(5)) + request("web-10", 5, ready(5)), ""},
		"an attempt before a cure": {issued + request("web-1", 75, failed(75)), ""},
		"another owner":            {ingress + newObject("Certificate/web", "Ingress/api", 80, failed(1)), ""},
		"an event names the kind":  {db + part("Shard/db-1", 50, "status: {phase: Failed}"), "Shard db-1"},
		"a part beside another":    {db + part("Shard/db-1", 50, failed(50)) + part("Shard/db-2", 50, ready(50)), "Shard db-1"},
		"a replaced part":          {db + part("Shard/db-1", 50, failed(50)) + part("Shard/db-2", 40, ready(40)), ""},
		"no status":                {db + part("Shard/db-1", 50, ""), ""},
		"paused":                   {db + part("Shard/db-1", 50, "spec: {suspend: true}, "+pending(50)), ""},
		"a Pod":                    {db + part("Pod/db-1", 5, noImage) + part("Pod/db-2", 1, atWork), "Pod db-1"},
		"a finished Pod":           {db + part("Pod/setup", 30, hasEnded), ""},
		"the last Job":             {db + failedJob, "Job save-1"},
		"an earlier Job":           {db + failedJob + completeJob + newObject("Pod/p", "Job/save-2", 20, hasEnded), ""},
		"a long Job":               {db + part("Job/save", 60, selector+"status: {active: 1}") + newObject("Pod/p", "Job/save", 60, atWork), ""},
		"unknown kinds above a Pod": {
			db + part("Pool/p", 50, ready(50)) + newObject("StatefulSet/s", "Pool/p", 50, selector+"status: {replicas: 1}") +
				newObject("Pod/s-0", "StatefulSet/s", 1, noImage),
			"StatefulSet s",
		},
		"a cycle": {newObject("Shard/a", "Shard/b", 9, ready(9)) + newObject("Shard/b", "Shard/a", 9, failed(9)) + newEvent("Shard"), "Shard b"},
	} {
		t.Run(name, func(t *testing.T) {
			all := fixture.Objects(t, c.objects)
			found := Search{}.Find(t.Context(), pods.NewReader(&stub.Reader{Objects: all}), all[0].Unstructured())
			require.NoError(t, found.Err)
			var names []string
			for _, trouble := range found.Troubles {
				if trouble.IsSerious(now) {
					names = append(names, trouble.Name())
				}
			}
			assert.Equal(t, c.want, strings.Join(names, ", "))
		})
	}
}

func TestHealthyOwnerCostsFewLists(t *testing.T) {
	healthyPod := newObject("Pod/s-0", "StatefulSet/s", 9, ready(9))
	for owner, want := range map[string][]string{
		newObject("StatefulSet/s", "", 9, ""):              nil,
		newObject("Ingress/web", "", 9, ""):                nil,
		newObject("Ingress/web", "", 9, "spec: {tls: []}"): {"Certificate", "CertificateRequest"},
		newObject("Database/db", "", 9, ready(9)):          {"Event", "Pod"},
	} {
		c := &stub.Reader{Objects: fixture.Objects(t, owner+healthyPod)}
		Search{MayListAllKinds: true}.Find(t.Context(), pods.NewReader(c), c.Objects[0].Unstructured())
		assert.ElementsMatch(t, want, c.Requests, owner)
	}
}

func TestMissingRightOnlyMattersForAnExpectedKind(t *testing.T) {
	all := fixture.Objects(t, newObject("Database/db", "", 9, ready(9))+newEvent("Shard"))
	for forbidden, want := range map[string]string{"Pod": "Pod", "Event": "Event", "Shard": ""} {
		found := Search{}.Find(t.Context(), pods.NewReader(&stub.Reader{Objects: all, Forbidden: forbidden}), all[0].Unstructured())
		assert.Equal(t, want, found.UnreadKind)
	}
}
