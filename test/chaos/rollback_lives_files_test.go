package chaos

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// release describes the chart of a shop. Its zero fields are those of a plain release.
type release struct {
	// image, migration, host, password and notice are the versions of five values. Only a hook has notice.
	image, migration, host, password, notice int
	web, db, dbKind                          string
	hasAutoscaler, hasQuota                  bool
	// breaks is "web", "migration" or empty.
	breaks string
}

func firstRelease() release { return release{web: "web", db: "db", dbKind: "Deployment"} }

// next changes the image, and some other parts. number is larger than all earlier versions.
func (r release) next(random *rand.Rand, number int) release {
	sometimes := func(change func()) {
		if random.IntN(5) < 2 {
			change()
		}
	}
	r.image = number
	sometimes(func() { r.migration = number })
	sometimes(func() { r.host = number })
	sometimes(func() { r.password = number })
	sometimes(func() { r.web = fmt.Sprint("web", number) })
	sometimes(func() { r.hasAutoscaler = !r.hasAutoscaler })
	sometimes(func() { r.hasQuota = !r.hasQuota })
	sometimes(func() {
		r.db = pick(random, []string{r.db, fmt.Sprint("db", number)})
		r.dbKind = pick(random, []string{"Deployment", "StatefulSet"})
	})
	return r
}

func (r release) formatPassword() string { return fmt.Sprintf("Pw%dx7Kq94mZt", r.password) }

const lifeTemplate = `
{apiVersion: v1, kind: ConfigMap, metadata: {name: hooked, annotations: {helm.sh/hook: "pre-install,pre-upgrade"}}, data: {host: host@HOST}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: notice, annotations: {helm.sh/hook: "post-install,post-upgrade"}}, data: {text: notice@NOTICE}}
---
{apiVersion: v1, kind: Secret, metadata: {name: mail}, stringData: {token: Tk@TOKENq8Zr51vXa}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: mailer, annotations: {kapp.k14s.io/change-rule: upsert after upserting schema}},
 spec: {selector: {matchLabels: {app: mailer}}, template: {metadata: {labels: {app: mailer}},
  spec: {containers: [{name: c, image: "mailer:1", resources: {limits: {memory: 8Mi}}, @VARIABLE}]}}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {tuning: "30", db.yaml: "release: @IMAGE\npassword: @PASSWORD\n"}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
 spec: {storageClassName: standin, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {kapp.k14s.io/change-group: schema}},
 spec: {backoffLimit: 0, template: {metadata: {annotations: {@FAILS}},
  spec: {restartPolicy: Never, containers: [{name: c, image: "migrate:@MIGRATION", resources: {limits: {memory: 8Mi}}}]}}}}
---
{apiVersion: apps/v1, kind: @KIND, metadata: {name: @DB}, spec: {selector: {matchLabels: {app: @DB-@KIND}},
 template: {metadata: {labels: {app: @DB-@KIND}}, spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
  containers: [{name: c, image: "db:1", resources: {limits: {memory: 8Mi}}, volumeMounts: [{name: data, mountPath: /data}]}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: @WEB, annotations: {kapp.k14s.io/change-rule: upsert after upserting schema}},
 spec: {@REPLICAS selector: {matchLabels: {app: @WEB}}, template: {metadata: {labels: {app: @WEB}, annotations: {@CRASHES}},
  spec: {volumes: [{name: settings, configMap: {name: settings}}], containers: [{name: c, image: "web:@IMAGE", resources: {@LIMITS},
   @VARIABLE, envFrom: [configMapRef: {name: hooked}], volumeMounts: [{name: settings, mountPath: /etc/shop}]}]}}}}
`

const autoscalerTemplate = `---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: @WEB},
 spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: @WEB}, minReplicas: 2, maxReplicas: 3}}
`

const quotaTemplate = `---
{apiVersion: v1, kind: ResourceQuota, metadata: {name: budget}, spec: {hard: {limits.memory: 1Gi}}}
`

// String returns the only template of the chart.
func (r release) String() string {
	when := func(condition bool, text string) string {
		if condition {
			return text
		}
		return ""
	}
	return strings.NewReplacer(
		"@IMAGE", fmt.Sprint(r.image), "@MIGRATION", fmt.Sprint(r.migration), "@HOST", fmt.Sprint(r.host),
		"@NOTICE", fmt.Sprint(r.notice), "@TOKEN", fmt.Sprint(r.password),
		"@VARIABLE", "env: [{name: MAIL, valueFrom: {secretKeyRef: {name: mail, key: token}}}]",
		"@PASSWORD", r.formatPassword(), "@WEB", r.web, "@DB", r.db, "@KIND", r.dbKind,
		"@REPLICAS", when(!r.hasAutoscaler, "replicas: 1,"),
		"@LIMITS", when(r.hasQuota, "limits: {memory: 8Mi}"),
		"@FAILS", when(r.breaks == "migration", `standin.tazuna.dev/fail: "1"`),
		"@CRASHES", when(r.breaks == "web", "standin.tazuna.dev/waiting: CrashLoopBackOff"),
	).Replace(lifeTemplate + when(r.hasAutoscaler, autoscalerTemplate) + when(r.hasQuota, quotaTemplate))
}
