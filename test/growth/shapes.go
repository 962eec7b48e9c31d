package growth

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// MaxFactor is the most that ten times the input may cost.
const MaxFactor = 13

// Shape is one way in which an input can be large.
type Shape struct {
	Name string
	// Size is large enough that the start of the program doesn't hide the cost of ten times as much.
	Size int
	// text has the objects. Each part between << and >> is repeated, with its number in place of #.
	text string
}

var repeated = regexp.MustCompile(`(?s)<<.*?>>`)

// Objects returns the YAML for a size. Two versions from 1 to 9 differ wherever the text has an @.
func (s Shape) Objects(size, version int) string {
	text := strings.NewReplacer("@", strconv.Itoa(version), "HASH", "bcdfghkmt"[version-1:version]+"2g4h5k6m7").Replace(s.text)
	return repeated.ReplaceAllStringFunc(text, func(part string) string {
		var all strings.Builder
		for i := range size {
			all.WriteString(strings.ReplaceAll(part[2:len(part)-2], "#", strconv.Itoa(i)))
		}
		return all.String()
	})
}

func newObject(version, kind, name, fields string) string {
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {name: %s}\n%s\n", version, kind, name, fields)
}

// noNode keeps Pods pending, so that they cost the control plane little.
const noNode = "schedulerName: none, automountServiceAccountToken: false"

func newDeployment(name, container string) string {
	return newObject("apps/v1", "Deployment", name, fmt.Sprintf(`spec:
  selector: {matchLabels: {team: shop, app: %s}}
  template:
    metadata: {labels: {team: shop, app: %[1]s}}
    spec: {%s, containers: [{name: c, image: "web:@", %s}]}`, name, noNode, container))
}

func newRole(name, rules string) string {
	const group = "rbac.authorization.k8s.io"
	return newObject(group+"/v1", "Role", name, "rules: ["+rules+"]") + newObject(group+"/v1", "RoleBinding", name,
		"roleRef: {apiGroup: "+group+", kind: Role, name: "+name+"}\nsubjects: [{kind: ServiceAccount, name: "+name+"}]")
}

// Applications are Deployments with a Service and a ConfigMap each. The Secret secret-0 isn't part of them.
var Applications = Shape{"applications", 100, "<<" +
	newDeployment("app-#", "ports: [{name: p@, containerPort: 80}], envFrom: [{configMapRef: {name: app-#}}, {secretRef: {name: secret-0}}]") +
	newObject("v1", "Service", "app-#", "spec: {clusterIP: None, selector: {team: shop, app: app-#}, ports: [{port: 80, targetPort: p@}]}") +
	newObject("v1", "ConfigMap", "app-#", "data: {key@: x}") + ">>"}

// Neighbours are the objects of other users in a namespace.
var Neighbours = Shape{"Pods and Secrets of other users", 500, "<<" + newObject("v1", "Secret", "secret-#", "stringData: {password: password-#}") +
	newObject("v1", "Pod", "pod-#, labels: {team: shop, app: pod-#}", "spec: {"+noNode+", containers: [{name: c, image: web, envFrom: [{secretRef: {name: secret-#}}]}]}") + ">>"}

// LargeObjects returns the shapes that grow inside one object.
func LargeObjects() []Shape {
	return []Shape{
		{"keys", 1000, newObject("v1", "ConfigMap", "keys", "data: {<<key#: text @, >>}") + newDeployment("keys", "envFrom: [{configMapRef: {name: keys}}]")},
		{"renamed keys", 600, newObject("v1", "ConfigMap", "renamed", "data: {<<key#-@: text, >>}")},
		{"secret keys", 600, newObject("v1", "Secret", "keys", "stringData: {<<key#: password-#-@, >>}")},
		{"lines", 2000, newObject("v1", "ConfigMap", "lines", `data: {file: "<<line #\nversion # @\n>>"}`)},
		{"scattered lines", 300, newObject("v1", "ConfigMap", "scattered", `data: {file: "<<route # to @\n`+strings.Repeat(`keep #\n`, 8)+`>>"}`)},
		{"variables", 300, newDeployment("variables", `env: [<<{name: V#, value: "@"}, >>]`)},
		{"arguments", 500, newDeployment("arguments", "args: [<<--same-#, --flag-#=@, >>]")},
		{"renamed variables", 300, newDeployment("renamed", `env: [<<{name: V#_@, value: "https://shop.example/#"}, >>]`)},
		{"rules", 200, newRole("rules", `<<{apiGroups: [g#.example], resources: [things@], verbs: [get]}, >>`)},
	}
}

// ManyObjects returns the shapes that grow by objects.
func ManyObjects() []Shape {
	return []Shape{
		Applications,
		{"secrets", 300, "<<" + newObject("v1", "Secret", "secret-#", "stringData: {password: password-#-@}") + ">>"},
		{"tokens", 100, "<<" + newObject("v1", "Secret", "secret-#", "stringData: {a: Kq7vXw2Lp#, b: Zt0aB4nM8#}") +
			newDeployment("app-#", "env: [{name: API_TOKEN, value: Fi1ePw81kd#}]") + ">>"},
		{"texts", 400, "<<" + newObject("v1", "ConfigMap", "text-#", "data:\n  file: |\n    version @\n"+strings.Repeat("    line\n", 50)) + ">>"},
		{"generated names", 100, "<<" + newObject("v1", "ConfigMap", "config#-HASH", `data: {v: "@"}`) +
			newDeployment("reader-#", "envFrom: [{configMapRef: {name: config#-HASH}}]") + ">>"},
		{"equal changes", 100, "<<" + newDeployment("app-#", `args: [--level=@, --id=#], env: [{name: A, value: "@"}]}, {name: c#, image: "app-#:@"`) +
			newObject("v1", "ConfigMap", "board-#, labels: {version: v@}", `data: {board-#: "title: #\nplugin: @\nid: #\nquery: q#[@m]\n"}`) + ">>"},
		{"roles", 200, "<<" + newRole("role-#", `{apiGroups: [""], resources: [secrets], resourceNames: [s@], verbs: [get]}`) + ">>"},
		{"broken links", 100, "<<" + newObject("v1", "Service", "app-#", "spec: {clusterIP: None, ports: [{name: p@, port: 80}]}") +
			newObject("networking.k8s.io/v1", "Ingress", "app-#", "spec: {defaultBackend: {service: {name: app-#, port: {name: p1}}}}") + ">>"},
		{"renamed objects", 100, "<<" + newDeployment("app-#-@", "") + newObject("v1", "ConfigMap", "app-#-@", "") + ">>"},
	}
}

// Views returns the flag of each view and format of a diff.
func Views() []string {
	return []string{"--view=changes", "--view=text", "--view=fields", "--summary", "-o=json", "-o=markdown", "-o=html"}
}
