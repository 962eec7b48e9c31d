package review

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// splitVersions returns both versions of a text with parts such as «old|new».
func splitVersions(text string) (before, after string) {
	choice := regexp.MustCompile(`«([^|]*)\|([^»]*)»`)
	return choice.ReplaceAllString(text, "$1"), choice.ReplaceAllString(text, "$2")
}

func TestRisksAreNamed(t *testing.T) {
	container := func(fields string) string { return writeContainer("db", fields) }
	image := func(tags string) string {
		return writeDeployment("db", "{containers: [{name: app, image: 'redis:"+tags+"'}]}")
	}
	policy := func(spec string) string {
		return writeObject("networking.k8s.io/v1", "NetworkPolicy", "db", "spec: {podSelector: {}, "+spec+"}")
	}
	service := func(ranges string) string {
		return writeObject("v1", "Service", "db", "spec: {type: LoadBalancer, loadBalancerSourceRanges: ["+ranges+"]}")
	}
	ingress := func(annotations string) string {
		return "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: db, annotations: {a: b, " + annotations + "}}}"
	}
	role := func(verbs string) string {
		return writeObject("rbac.authorization.k8s.io/v1", "Role", "db", "rules: [{apiGroups: [''], resources: [pods], verbs: ["+verbs+"]}]")
	}
	definition := func(properties string) string {
		return "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: db}, spec: {versions: [{name: v1, " +
			"schema: {openAPIV3Schema: {properties: {spec: {properties: {" + properties + "}}}}}}]}}"
	}
	const backend = "http: {paths: [{path: /, backend: {service: {name: db}}}]}"
	const peer = "{podSelector: {matchLabels: {app: web}}}"
	installed := writeFile("old", "1")
	privileged := container("securityContext: {privileged: true}")
	for name, c := range map[string]struct{ text, want string }{
		"privileged":                   {container("securityContext: {privileged: «false|true»}"), "privilege: becomes privileged"},
		"no longer privileged":         {container("securityContext: {privileged: «true|false»}"), ""},
		"root":                         {container("securityContext: {runAsNonRoot: «true|false»}"), "privilege: weakens runAsNonRoot"},
		"host path":                    {writeDeployment("db", "{volumes: [«|{name: v, hostPath: {path: /etc}}»]}"), "privilege: gets hostPath /etc"},
		"probes":                       {container("«livenessProbe: {}, readinessProbe: {}|»"), "lost-probe: loses its liveness, readiness probe"},
		"limit":                        {container("resources: {limits: {cpu: 1«, memory: 1Gi|»}}"), "lost-limit: loses its memory limit"},
		"minor version":                {image("«7.2.1|7.4.0»"), ""},
		"major version":                {image("«7.2.1|8.0.0»"), "major-version: gets a new major version of redis"},
		"no patch number":              {image("«6.2|7.0»"), "major-version: gets a new major version of redis"},
		"short tags":                   {image("«7|8»"), ""},
		"dates":                        {image("«2026.12.1|2027.1.0»"), ""},
		"first month of a year":        {image("«26.12|27.01»"), ""},
		"late month of a year":         {image("«26.04.1|27.10.0»"), ""},
		"major version of two digits":  {image("«16.0|17.0»"), "major-version: gets a new major version of redis"},
		"lower version":                {image("«7.2.1|7.0.0»"), "lower-version: gets a lower version of redis"},
		"last peer":                    {policy("ingress: [{from: [«" + peer + "|»], ports: [{port: 5432}]}]"), "opened: now admits everybody on port 5432"},
		"last rule":                    {policy("ingress: [«{from: [" + peer + "]}|»]"), "policy: changes its ingress"},
		"empty rule":                   {policy("ingress: [«|{}»]"), "opened: now admits everybody on all ports"},
		"already open":                 {policy("ingress: [{}«|, {ports: [{port: 80}]}»]"), "policy: changes its ingress"},
		"every address":                {policy("ingress: [{from: [{ipBlock: {cidr: «10.0.0.0/8|0.0.0.0/0»}}]}]"), "opened: now admits everybody on all ports"},
		"egress without its type":      {policy("policyTypes: [Ingress«, Egress|»]"), "opened: now allows any destination on all ports"},
		"spelt default":                {container("«|securityContext: {readOnlyRootFilesystem: false, runAsNonRoot: false}»"), ""},
		"removed default":              {container("securityContext: {runAsUser: 5«, privileged: false|»}"), ""},
		"default beside a restriction": {container("«|securityContext: {runAsUser: 5, allowPrivilegeEscalation: true}»"), ""},
		"override of the Pod": {writeDeployment("db", "{securityContext: {runAsNonRoot: true}, containers: [{name: app, "+
			"securityContext: {runAsUser: 5«|, runAsNonRoot: false»}}]}"), "privilege: weakens runAsNonRoot"},
		"spelt protocol": {policy("ingress: [{ports: [{port: 80«|, protocol: TCP»}]}]«|, policyTypes: [Ingress]»"), ""},
		"named port":     {container("ports: [{name: sql, containerPort: 5432}]") + "\n---\n" + policy("ingress: [{ports: [{port: «5432|sql»}]}]"), ""},
		"another named port": {
			container("ports: [{name: sql, containerPort: 5432}]") + "\n---\n" + policy("ingress: [{ports: [{port: «80|sql»}]}]"),
			"opened: now admits everybody on port 5432",
		},
		"new host":                {writeObject("networking.k8s.io/v1", "Ingress", "db", "spec: {rules: [{host: «a|b».example, "+backend+"}]}"), "exposure: serves the new host b.example"},
		"type":                    {writeObject("v1", "Service", "db", "spec: {«|type: NodePort»}"), "exposure: changes its type from ClusterIP to NodePort"},
		"spelt type":              {writeObject("v1", "Service", "db", "spec: {«|type: ClusterIP»}"), ""},
		"low limit":               {container("resources: {requests: {memory: 1Gi}, limits: {memory: «2Gi|900Mi»}}"), "low-limit: has a limit below its request: memory of app"},
		"last range":              {service("«192.0.2.0/24|»"), "opened: now admits every address"},
		"one of two ranges":       {service("«192.0.2.0/24, |»198.51.100.0/24"), ""},
		"removed annotation":      {ingress("«x/whitelist-source-range: 10.0.0.0/8|»"), "opened: now admits every address"},
		"renamed annotation":      {ingress("x/«white|allow»list-source-range: 10.0.0.0/8"), ""},
		"removed list of denials": {ingress("«x/denylist-source-range: 10.0.0.0/8|»"), ""},
		"emptied Secret":          {writeSecret("«horse-battery|''»"), "empty-secret: password is now empty"},
		"rotated Secret":          {writeSecret("«horse-battery|staple-42»"), ""},
		"emptied variable":        {container("env: [{name: DB_PASSWORD, value: '«horse-7k2x9q|»'}]"), "empty-secret: DB_PASSWORD is now empty"},
		"new permission":          {role("get«|, delete»"), "permission: grants new permissions"},
		"lost permission":         {role("get«, delete|»"), ""},
		"lost field":              {definition("a: {}«, b: {}|»"), "lost-field: loses the field spec.b"},
		"lost value":              {definition("mode: {enum: [fast«, slow|»]}"), "lost-field: no longer allows mode slow"},
		"new value":               {definition("mode: {enum: [fast«|, slow»]}"), ""},
		"added role":              {installed + "«|" + role("get") + "»", "permission: grants new permissions"},
		"first installation":      {"«|" + role("get") + policy("ingress: [{}]") + privileged + "»", "privilege: is privileged"},
	} {
		before, after := splitVersions(c.text)
		var found []string
		for _, f := range slice.Filter(compareTexts(t, before, after).Remarks, plan.Finding.IsRisk) {
			found = append(found, string(f.Risk)+": "+f.Predicate)
		}
		assert.Equal(t, c.want, strings.Join(found, "; "), name)
	}
}

func TestRisksEndAScreenAndBeginAComment(t *testing.T) {
	text := writeContainer("db", "«readinessProbe: {}|securityContext: {privileged: true}»") + writeSecret("«horse-battery|''»")
	before, after := splitVersions(text)
	r := compareTexts(t, before, after)
	printertest.Golden(t, "risks", []byte(show(t, Review, 80, r)+show(t, Markdown, 80, r)))

	comment := show(t, Markdown, 80, compareTexts(t, before+writeFile("gone", "1"), after))
	assert.Regexp(t, `(?s)ConfigMap shop/gone.*To check.*~ Deployment shop/db`, comment, "a deletion ranks above the list")
}

func TestSecretsWithTheSameRowsShareAnEntry(t *testing.T) {
	var text string
	for _, name := range []string{"a", "b", "c", "d"} {
		text += writeObject("v1", "Secret", name, "stringData: {token: "+name+"«old|new»-7k2x9q}")
	}
	before, after := splitVersions(text + writeObject("v1", "Secret", "e", "stringData: {key: «old|new»-7k2x9q}"))
	view := viewChange(t, before, after)
	assert.Equal(t, 1, strings.Count(view, "data.token"), view)
	assert.Regexp(t, `Secret shop/e\n +data.key`, view)
}

func TestItemWithOnlyItsKeyIsShown(t *testing.T) {
	before, after := splitVersions(writeObject("v1", "Service", "db", "spec: {ports: [«{port: 80}, |»{port: 81}]}"))
	assert.Contains(t, viewChange(t, before, after), "- {port: 80}")
}

func TestOneReplacementIsSaidOnce(t *testing.T) {
	var text string
	for _, name := range []string{"a", "b", "c", "d"} {
		text += writeContainer(name, "env: [{name: URL_"+name+", value: 'http://"+name+".shop«.svc.cluster.local|»:80'}]")
	}
	before, after := splitVersions(text + writeContainer("e", "env: [{name: URL, value: 'http://e.shop«.svc.cluster.local:80|:81»'}]"))
	printertest.Golden(t, "replacement", []byte(viewChange(t, before, after)))
}

func TestJSONIsComparedByItsValues(t *testing.T) {
	for name, c := range map[string]struct{ text, want, unwanted string }{
		"a title":        {"{\"panels\": [\n{\"title\": \"Load\"},\n{\"title\": \"Error rate\", \"q\": \"«up|down»\"}]}\n", "panels[Error rate].q  up → down", "other lines"},
		"only a layout":  {"{«|\n  »\"a\": 1,\n\"b\": 2}\n", "only its layout changes", "+"},
		"and a layout":   {"{«|\n  »\"a\": «1|2»,\n\"b\": 2}\n", "other lines only move", "only its layout"},
		"a removed null": {"{«\"a\": null,|»\n\"b\": 2}\n", "a  - null", "only its layout"},
		"a large number": {"{\"a\": 900719925474099«2|3»,\n\"b\": 2}\n", "9007199254740993", "only its layout"},
		"a repeated key": {"{«\"a\": 1, |»\"a\": 2,\n\"b\": 2}\n", `"a": 1`, "only its layout"},
	} {
		before, after := splitVersions(c.text)
		view := viewChange(t, writeFile("a", before), writeFile("a", after))
		assert.Contains(t, view, c.want, name)
		assert.NotContains(t, view, c.unwanted, name)
	}
}
