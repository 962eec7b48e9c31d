apiVersion: tazuna.pepabo.com/v1alpha1
checks:
- hooks/batchhooks
hooks:
- bindings:
  - crontab: '*/10 * * * *'
    name: count
    queue: members
    type: schedule
  - jqFilter: .status.succeeded // 0
    name: backups
    objects: Job (batch/v1) with packages.deckhouse.io/instance=shop in default
    queue: main
    type: kubernetes
  executionBurst: 1
  executionMinInterval: 1m0s
  file: hooks/batchhooks
  id: hooks/batchhooks:batch/backups:1
  type: batch
- bindings:
  - order: 10
    type: afterDeleteHelm
  file: hooks/batchhooks
  id: hooks/batchhooks:batch/farewell:2
  type: batch
- bindings:
  - order: 10
    type: beforeHelm
  - events:
    - Added
    - Modified
    - Deleted
    jqFilter: '{name: .metadata.name, ready: ([.status.conditions[]? | select(.type == "Ready").status] == ["True"])}'
    name: members
    objects: Pod (v1) with app.kubernetes.io/name=store in default
    queue: members
    type: kubernetes
  file: hooks/batchhooks
  id: hooks/batchhooks:batch/state:0
  type: batch
- bindings:
  - order: 20
    type: afterHelm
  - events:
    - Added
    - Modified
    jqFilter: (.status.succeeded // 0) > 0
    name: jobs
    objects: Job (batch/v1) named d8a-shop-initialise in default
    queue: main
    type: kubernetes
  file: hooks/initialised.sh
  id: hooks/initialised.sh
  type: shell
kind: HookList
package: store
ready:
- hooks/batchhooks:ready
skipped:
- file: hooks/lib
  reason: library directory
