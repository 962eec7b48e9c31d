package effects

import (
	"strings"
	"testing"
)

func TestMovedMountWarnsUnlessTheProgramLearnsOfIt(t *testing.T) {
	const claim = "PersistentVolumeClaim data spec: {volumeName: pv}\n"
	const unnamed = "but no variable, argument or setting names the new path: its program may still use the old one"
	const settings = "ConfigMap c data: {dir: old}\n"
	files := settings + web("Deployment", "volumeMounts: [{name: d, mountPath: /d}], args: [a], envFrom: [{configMapRef: {name: c}}]",
		"volumes: [{name: d, persistentVolumeClaim: {claimName: data}}]")
	edit := func(want []string, edits ...string) scenario {
		return scenario{files: files, edits: edits, others: claim, want: want}
	}
	moved := texts("warning Deployment n/web mounts the PVC data at /e instead of /d, " + unnamed)
	deeper := texts("warning Deployment n/web mounts the PVC data at /d/e instead of /d, " + unnamed)
	naming := func(dir string, want []string, edits ...string) scenario {
		return scenario{files: strings.Replace(files, "[a]", "["+dir+"]", 1), edits: edits, others: claim, want: want}
	}
	checkScenarios(t, "data", map[string]scenario{
		"only the path":              edit(moved, "/d}", "/e}"),
		"also the replicas":          edit(moved, "/d}", "/e}", "replicas: 2", "replicas: 3"),
		"also the image":             edit(moved, "/d}", "/e}", "web-1", "web-2"),
		"another argument":           edit(moved, "/d}", "/e}", "[a]", "[b]"),
		"another setting":            edit(moved, "/d}", "/e}", "dir: old", "dir: new"),
		"a longer name":              edit(moved, "/d}", "/e}", "[a]", "[/etc, /srv/e]"),
		"named by an argument":       edit(nil, "/d}", "/e}", "[a]", "[--dir=/e/db]"),
		"named by a variable":        edit(nil, "/d}", "/e}", "[a]", "[a], env: [{name: URL, value: 'sqlite:///e/db'}]"),
		"named by a setting":         edit(nil, "/d}", "/e}", "dir: old", "dir: /e"),
		"named all along":            naming("/e", nil, "/d}", "/e}"),
		"old name inside the volume": naming("/d/e", deeper, "/d}", "/d/e}"),
		"new name inside the volume": naming("/d", nil, "/d}", "/d/e}", "[/d]", "[/d/e]"),
		"a trailing slash":           edit(nil, "/d}", "/d/}"),
		"a second mount":             edit(nil, "/d}", "/d}, {name: d, mountPath: /e}"),
		"an unbound claim":           {files: files, edits: texts("/d}", "/e}"), others: "PersistentVolumeClaim data"},
		"an unreadable claim":        {files: files, edits: texts("/d}", "/e}"), forbidden: "PersistentVolumeClaim", want: moved},
	})
}
