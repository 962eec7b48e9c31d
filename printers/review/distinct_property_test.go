package review

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// folds are the only ways in which two different changes may get the same view. Each has the words with which the view
// says so, and two such changes.
var folds = map[string]struct{ mark, old, one, other string }{
	"a count": {
		`in \d+ (places|lines|objects)`,
		writeFile("a", strings.Repeat("on: 1\nx\n", 30)),
		writeFile("a", strings.Repeat("on: 2\nx\n", 29)+"on: 1\nx\n"),
		writeFile("a", "on: 1\nx\n"+strings.Repeat("on: 2\nx\n", 29)),
	},
	"and N more": {`and \d+ more`, writeFiles(40, 40, "1"), writeFiles(40, 38, "2"), writeFiles(40, 39, "2")},
	"a shortened hash": {
		`[0-9a-f]{12}…`,
		writeFile("a", strings.Repeat("1", 40)),
		writeFile("a", strings.Repeat("2", 39)+"3"),
		writeFile("a", strings.Repeat("2", 39)+"4"),
	},
	"a mask": {`\(hidden\)`, writeSecret("horse"), writeSecret("battery"), writeSecret("staple")},
	"a large new object": {
		`spec of \d+ lines`,
		writeFile("a", "1"),
		writeFile("a", "1") + writeCustom("b", "{text: "+strings.Repeat("z", 600)+", size: 1}"),
		writeFile("a", "1") + writeCustom("b", "{text: "+strings.Repeat("z", 600)+", size: 2}"),
	},
}

func writeSecret(password string) string {
	return writeObject("v1", "Secret", "a", "stringData: {password: "+password+"}")
}

// writeFiles returns n ConfigMaps with a value. The one at an index keeps the value 1.
func writeFiles(n, kept int, value string) (text string) {
	for i := range n {
		text += writeFile(fmt.Sprint("o", i), map[bool]string{true: "1", false: value}[i == kept])
	}
	return text
}

func TestEachExceptionSaysThatItIsFolded(t *testing.T) {
	for name, f := range folds {
		one := viewChange(t, f.old, f.one)
		assert.Equal(t, one, viewChange(t, f.old, f.other), name)
		assert.Regexp(t, f.mark, one, name)
	}
}

// slots is the number of places of an object that a change can edit.
const slots = 6

// edits has the new value of each edited slot of one object: 1 or 2. Any other slot has 0.
type edits [slots]int

// join writes a text for each slot.
func (e edits) join(separator string, write func(slot, value int) string) string {
	var parts []string
	for slot, value := range e {
		parts = append(parts, write(slot, value))
	}
	return strings.Join(parts, separator)
}

func (e edits) fill(separator, format string) string {
	return e.join(separator, func(slot, value int) string {
		return strings.NewReplacer("SLOT", fmt.Sprint(slot), "VALUE", fmt.Sprint(value)).Replace(format)
	})
}

// insert writes a list of old items, with a new one before each edited slot. The last slot is the end of the list.
func (e edits) insert(old, added string) string {
	inserted := 0
	list := e.join("", func(slot, value int) (text string) {
		if value > 0 {
			inserted++
			text = strings.ReplaceAll(added, "NEW", fmt.Sprintf("new%d-%d", inserted, value)) + ", "
		}
		if slot < slots-1 {
			text += strings.ReplaceAll(old, "SLOT", fmt.Sprint(slot)) + ", "
		}
		return text
	})
	return "[" + list + "]"
}

func writeContainer(name, fields string) string {
	return writeDeployment(name, "{containers: [{name: app, image: web, "+fields+"}]}")
}

// shapes write one object of a repetitive input.
var shapes = map[string]func(name string, e edits) string{
	"switches in YAML": func(name string, e edits) string {
		return writeFile(name, e.fill("", "featureSLOT:\n  pool: 5\n  enabled: VALUE\n  retries: 3\n"))
	},
	"nested YAML": func(name string, e edits) string {
		return writeFile(name, e.fill("", "- job: jSLOT\n  tls:\n    ca: x\n    verify: VALUE\n    key: y\n"))
	},
	"sections": func(name string, e edits) string {
		return writeFile(name, e.fill("", "[sSLOT]\na = 1\ntimeout = VALUE\nb = 2\n"))
	},
	"equal parents": func(name string, e edits) string {
		return writeFile(name, e.fill("", "server {\n  a 1;\n  allow VALUE;\n  b 2;\n}\n"))
	},
	"new lines": func(name string, e edits) string {
		return writeFile(name, strings.ReplaceAll(e.fill("", "rule\ndeny VALUE\nend\n"), "deny 0\n", ""))
	},
	"JSON with titles": func(name string, e edits) string {
		return writeFile(name, "{\"panels\": [\n"+e.fill(",\n", "{\"title\": \"Panel SLOT\",\n\"limit\": VALUE}")+"\n]}\n")
	},
	"JSON without titles": func(name string, e edits) string {
		return writeFile(name, "["+e.fill(", ", `{"on": true, "limit": [VALUE]}`)+"]")
	},
	"nulls in JSON": func(name string, e edits) string {
		return writeFile(name, strings.NewReplacer(": 0", ": null", ": 2", `: "null"`).Replace("{\n"+e.fill(",\n", `"kSLOT": VALUE`)+"\n}\n"))
	},
	"replaced words": func(name string, e edits) string {
		return writeContainer(name, "env: ["+e.fill(", ", "{name: VSLOT, value: 'https://hostSLOT.zoneVALUE.example/"+name+"'}")+"]")
	},
	"texts and other types": func(name string, e edits) string {
		return writeCustom(name, strings.NewReplacer(": 0", ": auto", ": 1", ": false", ": 2", ": 'false'").Replace("{"+e.fill(", ", "kSLOT: VALUE")+"}"))
	},
	"items with nested names": func(name string, e edits) string {
		return writeContainer(name, "envFrom: ["+e.fill(", ", "{secretRef: {name: sSLOT-VALUE}}")+"]")
	},
	"one long line": func(name string, e edits) string {
		return writeFile(name, e.fill(" ", strings.Repeat("pad ", 20)+"on VALUE"))
	},
	"items without names": func(name string, e edits) string {
		return writeObject("networking.k8s.io/v1", "NetworkPolicy", name, "spec: {ingress: ["+e.fill(", ", "{from: [{ipBlock: {cidr: 10.SLOT.0.0/16}}], ports: [{endPort: 9VALUE}]}")+"]}")
	},
	"items with names": func(name string, e edits) string {
		return writeCustom(name, "{routes: ["+e.fill(", ", "{name: rSLOT, weight: VALUE}")+"]}")
	},
	"different values": func(name string, e edits) string {
		return writeContainer(name, "env: ["+e.fill(", ", "{name: VSLOT, value: 'https://"+name+".example/VALUE'}")+"]")
	},
	"images": func(name string, e edits) string {
		return writeDeployment(name, "{containers: ["+e.fill(", ", "{name: cSLOT, image: 'registry.example.com/shop/"+name+":1.VALUE'}")+"]}")
	},
	"repeated flags": func(name string, e edits) string {
		return writeContainer(name, "args: ["+e.fill(", ", "--route, rSLOT, --weight, wVALUE")+"]")
	},
	"new flags": func(name string, e edits) string {
		return writeContainer(name, "args: "+e.insert("/pathSLOT", "--NEW"))
	},
	"new words": func(name string, e edits) string {
		return writeContainer(name, "args: "+e.insert("--flagSLOT", "NEW"))
	},
	"new routes": func(name string, e edits) string {
		return writeCustom(name, "{routes: "+e.insert("{name: rSLOT}", "{name: NEW, to: x}")+"}")
	},
	"new init containers": func(name string, e edits) string {
		return writeDeployment(name, "{initContainers: "+e.insert("{name: cSLOT}", "{name: NEW, image: x}")+"}")
	},
	"permissions": func(name string, e edits) string {
		return writeObject("rbac.authorization.k8s.io/v1", "Role", name, "rules: ["+e.fill(", ", "{apiGroups: [gSLOT], resources: [r], verbs: [vVALUE]}")+"]")
	},
	"new names": func(name string, e edits) string {
		if e != (edits{}) {
			name += "-next"
		}
		return writeContainer(name, "args: [run, mail, fast, safe, now, twice], env: ["+e.fill(", ", "{name: VSLOT, value: 'VALUE'}")+"]")
	},
}

// drawChanges returns two changes that make the same edits in most objects. They differ in the object, the slot or the
// value of one more edit.
func drawChanges(random *rand.Rand) (one, other []edits) {
	var common edits
	for range random.IntN(3) {
		common[random.IntN(slots)] = 1
	}
	all := slices.Repeat([]edits{common}, []int{1, 2, 3, 5, 12, 22}[random.IntN(6)])
	isMoved := random.IntN(2) == 0
	edit := func(object, slot, value int) []edits {
		out := slices.Clone(all)
		if isMoved {
			out[object] = edits{}
		}
		out[object][slot] = value
		return out
	}
	object := random.IntN(len(all))
	slot := random.IntN(slots)
	switch random.IntN(3) {
	case 0:
		return edit(object, slot, 1), edit(random.IntN(len(all)), slot, 1)
	case 1:
		return edit(object, slot, 1), edit(object, random.IntN(slots), 1)
	}
	return edit(object, slot, 1), edit(object, slot, 2)
}

func TestDifferentChangesGetDifferentViews(t *testing.T) {
	views := map[string]func(*report.Plan, printers.Options) error{"screen": Review, "comment": Markdown}
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		write := func(change []edits) (text string) {
			for i, e := range change {
				text += shapes[name](fmt.Sprint("o", i), e)
			}
			return text
		}
		different := 0
		const rounds = 40
		for seed := range uint64(rounds) {
			one, other := drawChanges(rand.New(rand.NewPCG(seed, uint64(len(name)))))
			if write(one) == write(other) {
				continue
			}
			old := write(make([]edits, len(one)))
			plans := []*report.Plan{compareTexts(t, old, write(one)), compareTexts(t, old, write(other))}
			for kind, view := range views {
				text := show(t, view, 100, plans[0])
				if text != show(t, view, 100, plans[1]) {
					different++
					continue
				}
				require.True(t, isFolded(text), "%s, seed %d: the %s is the same for\n%v and\n%v:\n%s", name, seed, kind, one, other, text)
			}
		}
		assert.Greater(t, different, rounds*len(views)/2, name)
	}
}

func isFolded(view string) bool {
	for _, f := range folds {
		if regexp.MustCompile(f.mark).MatchString(view) {
			return true
		}
	}
	return false
}
