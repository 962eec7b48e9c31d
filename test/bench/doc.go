// Command bench measures the built plugin on a real control plane that it starts, and checks the
// budgets of the design. Its table has the time, memory and requests of each program. It also shows
// how much longer kubectl and helm take for the same work. README.md has the results.
//
//	make bench                   # up to 1,000 objects
//	make bench-all               # all groups, and the slow commands of other programs
//	make bench-all BENCH=10000   # takes hours
//	make bench BENCHFLAGS='-groups growth'
//
// It isn't a test, since times on a shared machine vary. The program fails if a budget is exceeded.
// It stops a run that takes many times too long, and continues with the other rows.
// With -requests-only only the budgets for numbers of requests count, which don't vary.
//
// # Method
//
// Every ten objects are a Deployment without Pods, a Service, a ServiceAccount, a Role, two Secrets
// and four ConfigMaps of 600 bytes. The chart for helm has the same objects as plain templates. Time
// and peak memory are those of the program, and the time includes the server's work. The server needs
// most of the CPU time of an install, so single ratios vary. kubectl delete waits for one object at a
// time.
//
// -groups selects these groups:
//
//	life        install, diff, apply, destroy
//	everyday    one new image among ten objects, and their destroy, without a cache, with 100 ms added to each request
//	manifests   a release that changes 30 manifests, and its rollback, measured like everyday
//	median      unchanged diff, five times in turns with kubectl
//	installs    the same for the first installation (bench-all)
//	large-chart a generated chart with three large CRDs, five times in turns with helm template
//	values      a generated chart with costly templates, undeclared values and --set: CPU time beside helm upgrade
//	growth      CPU time for the shapes of test/growth, at two sizes
//	more-growth the same in all views, and with many live objects (bench-all)
//	far         life with 20 ms added to each request; kubectl and helm run only in bench-all
//	effects     20 applications with running Pods
//	many        300 manifests
//	project     first installation of 20 and of 200 manifests, and --keep-images for one of them
//	promotion   --images-from for a chart, measured like everyday
//	helm        status --from helm for 100 releases of ten objects and ten revisions
//	in-use      status and a changed ConfigMap beside the Pods, Secrets and CRDs of others, and status
//	            for many namespaces; it has a control plane of its own
//	crowded     the download for new objects and for diff --from helm, beside 60 MB of ConfigMaps and Secrets;
//	            it has a control plane of its own
//	inspection  logs of 13 containers, and state drift, history and state lock of 100 manifests, measured
//	            like everyday; it has a control plane of its own
//	selection   one manifest of a project with five charts: CPU time beside that of the manifest alone
//	kustomize   the same beside three kustomizations with large CRDs, and build and diff of one of those
//	follow      the CPU time of status --follow for an event, among 1,000 objects
//	charts      20 charts of ten objects, with an index of 1,000 versions; needs helmfile in -bin
//	state       the commands that read or repair a record
//	text        one object of 20,000 lines
//	controller  100 and then 1,000 Applications (-applications) in ten namespaces (bench-all)
//	start       start-up and size
//
// The apply of the group everyday has these round trips:
//
//	1          read the record, the kinds, the admission webhooks and policies, and the list of schemas
//	2 to 4     read the live objects and the changed kind's schema, send a dry run, check effects and rights
//	5 to 7     lock, read the record again, store the planned changes in the history and the record
//	8          write and watch
//	9 to 12    save the record's Secret, then its ConfigMap, then the history, and unlock
//
// No two of the trips 4 to 12 can be joined. The lock follows 4, so that a refused run writes nothing. Only a read
// under the lock shows that the plan is current. If a kill let 10 happen without 9, the record would say "done" and
// lack its bodies and its state of hooks. With 11 alone, the history would say "done" for a record that doesn't. With 12
// before 11, the next run could read the history too early.
//
// The record's resourceVersion can't replace trip 6. Trip 7 also writes the history, which has a resourceVersion of its
// own. After a "state lock" during the question, the record's write would fail, and the history's write would succeed.
// The refused run would then have added a revision. If the history waited for the record, no trip would be saved.
//
// The package of the group controller has a hook that prints 16 kB, and 100 MB for one application.
// At each size the group waits until all applications are ready, and stays idle for -idle. It fails
// on any request beyond watches, Lease renewals and one search for missing objects per
// --drift-interval. Then it restarts the controller and counts the uncompressed bytes from the API
// server, less those of a restart with one application. An application may cost 32 kB, and 10% more
// than at the smallest size. The budget for memory is 235 MiB.
//
// Three costs of an application depend on the others. A new application or version rewrites the lists
// usedBy of its package. A new revision rewrites the Secret of signed releases. An unsigned or missing
// revision needs the metadata of the namespace's objects.
//
// # Flow
//
// main.go starts the control plane and runs the groups. Each group_*.go lets programs work
// (testbed.go, and background.go for a running controller), compares their cost with budgets (row.go)
// and adds rows. table.go prints them.
//
// # Invariants
//
//   - All programs get the same objects, each program in its own namespace, and run one after the
//     other.
//   - A budget of time applies to a median. It is that of three runs, unless the row names another number.
//     A budget of memory applies to what a run needs beyond the command version.
//   - Applications are only added. A controller's memory is the current value, and the maximum for
//     a restart. relay.go counts the bytes that it reads.
package main
