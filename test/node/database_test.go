package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"
)

// databaseChart has PostgreSQL with a generated password. Its client logs each row that the server has committed. The
// hooks migrate the database, and give it a new password.
const databaseChart = `
{{- $namespace := .Values.namespace | default .Release.Namespace }}
{{- $live := lookup "v1" "Secret" $namespace "db" | dig "data" "password" "" | b64dec }}
{{- $password := .Values.password | default (ternary "" $live .Release.IsInstall) | default (randAlphaNum 20) }}
{{- define "client" }}image: {{ .Values.image | quote }}, env: [{name: PGHOST, value: $(DB_SERVICE_HOST)}, {name: PGUSER, value: postgres}, {name: PGCONNECT_TIMEOUT, value: "2"},
  {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]{{ end }}
apiVersion: v1
kind: Secret
metadata: {name: db, namespace: {{ $namespace }}}
data: {password: {{ $password | b64enc }}}
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: {{ $namespace }}}
spec: {selector: {role: db}, ports: [{port: 5432}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: {{ $namespace }}, annotations: {helm.sh/resource-policy: keep}}
spec: {storageClassName: {{ .Release.Namespace }}, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Values.name }}, namespace: {{ $namespace }}}
spec:
  strategy: {type: {{ .Values.strategy }}}
  selector: {matchLabels: {app: {{ .Values.name }}}}
  template:
    metadata: {labels: {app: {{ .Values.name }}, role: db}, annotations: {release: {{ .Values.release | quote }}}}
    spec:
      terminationGracePeriodSeconds: 5
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
      initContainers:
      - {name: own, image: {{ .Values.image | quote }}, command: [chown, "70", /data], volumeMounts: [{name: data, mountPath: /data}]}
      containers:
      - {name: db, {{ include "client" . }}, securityContext: {runAsUser: 70}, volumeMounts: [{name: data, mountPath: /data}],
        readinessProbe: {exec: {command: [sh, -c, "pg_isready -h localhost && {{ .Values.isHealthy }}"]}, periodSeconds: 1},
        command: [sh, -ec, 'if [ ! -e /data/pg ]; then echo "$PGPASSWORD" >/data/first; initdb -D /data/pg -U postgres -A scram-sha-256 --pwfile /data/first;
          echo "host all all all scram-sha-256" >>/data/pg/pg_hba.conf; fi; exec postgres -D /data/pg -h "*" -k /data']}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: client, namespace: {{ $namespace }}}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}, annotations: {checksum/db: {{ .Values.password | sha256sum }}}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {name: client, {{ include "client" . }}, command: [sh, -c, 'while sleep 0.1; do id=$(psql -qAtc
          "create table if not exists rows (id uuid); insert into rows values (gen_random_uuid()) returning id" 2>/dev/null) && echo $id; done']}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, namespace: {{ $namespace }}, annotations: {helm.sh/hook: pre-upgrade}}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: migrate, {{ include "client" . }}, command: [psql, -c, "{{ .Values.migration }}{{ with .Values.password }}; alter role postgres password '{{ . }}'{{ end }}"]}
`

// databaseLife is the life of a databaseChart.
type databaseLife struct {
	*scenario
	chart  string
	values map[string]string
	// committed has the rows that the client has logged.
	committed []string
}

func newDatabaseLife(t *testing.T) *databaseLife {
	s := newScenario(t)
	persistent, _, _ := strings.Cut(fmt.Sprintf(volume, s.namespace), "---")
	s.create(persistent)
	t.Cleanup(func() { s.kubectl("delete", "persistentvolume", s.namespace, "--wait=false") })
	d := &databaseLife{scenario: s, chart: t.TempDir(), values: map[string]string{
		"image":     s.variable("TAZUNA_NODE_POSTGRES"),
		"name":      "db",
		"strategy":  "RollingUpdate",
		"isHealthy": "true",
		"migration": "select 1",
		"password":  "",
	}}
	require.NoError(t, os.Mkdir(filepath.Join(d.chart, "templates"), 0o700))
	d.write("Chart.yaml", "{apiVersion: v2, name: db, version: 1.0.0}")
	d.write("templates/db.yaml", databaseChart)
	return d
}

func (d *databaseLife) write(name, text string) {
	require.NoError(d, os.WriteFile(filepath.Join(d.chart, name), []byte(text), 0o600))
}

// release applies the chart with one other value. A release that fails is reverted in the files.
func (d *databaseLife) release(wantCode int, key, value string, flags ...string) {
	earlier := d.values[key]
	d.values[key] = value
	var lines string
	for key, value := range d.values {
		lines += key + ": " + strconv.Quote(value) + "\n"
	}
	d.write("values.yaml", lines)
	d.step(wantCode, append([]string{"apply", "--chart", d.chart, "--prune"}, flags...)...)
	if wantCode != 0 {
		d.values[key] = earlier
	}
}

// step runs a command, and checks the rows and the password afterwards.
func (d *databaseLife) step(wantCode int, args ...string) {
	d.tazuna(wantCode, append(args, "--manifest", d.namespace, "-n", d.namespace, "--yes", "--summary")...)
	before := len(d.committed)
	for start := time.Now(); len(d.committed) < before+5; time.Sleep(time.Second) {
		require.Less(d, time.Since(start), time.Minute, "the client commits no row")
		d.committed = append(d.committed, strings.Fields(d.kubectl("logs", "deployment/client", "--since=1s"))...)
	}
	d.committed = append(d.committed, strings.Fields(d.kubectl("logs", "deployment/client"))...)
	stored := strings.Fields(d.kubectl("exec", "deployment/client", "--", "psql", "-Atc", "select id from rows"))
	assert.Empty(d, sets.List(sets.New(d.committed...).Delete(stored...)), "lost rows")
}

func TestADatabaseKeepsItsRowsAndItsPassword(t *testing.T) {
	d := newDatabaseLife(t)
	d.release(0, "release", "1")
	d.release(0, "release", "2") // the files have a rolling update
	d.release(0, "strategy", "Recreate")
	d.release(1, "migration", "select nothing")
	d.release(1, "isHealthy", "false", "--atomic", "--timeout=30s")
	d.release(0, "release", "3")
	d.step(0, "rollback")
	d.release(0, "name", "postgres")

	d.kubectl("create", "namespace", d.namespace+"-new")
	t.Cleanup(func() { d.kubectl("delete", "namespace", d.namespace+"-new", "--wait=false") })
	d.release(3, "namespace", d.namespace+"-new")

	d.tazuna(0, "destroy", "--manifest", d.namespace, "-n", d.namespace, "--yes")
	d.release(0, "release", "4")
	d.release(0, "password", "a-rotated-password")
}
