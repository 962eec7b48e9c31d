// Package e2e runs the built plugin against a real control plane, like a user. Each script in
// testdata/script is a terminal log with its input files (see rogpeppe/go-internal/testscript). The
// oracle compares the plugin's diffs with `kubectl diff --server-side`.
//
// The tests need the control plane in TAZUNA_TEST_KUBECONFIG and TAZUNA_TEST_CONTROLPLANE (its
// directory). The programs kubectl-tazuna, kubectl, controlplane and helm must be in
// TAZUNA_TEST_BIN, whose default is bin in the repository. The make targets set all three variables.
// Without them the tests are skipped. With -short, as in `make test`, only the scripts in
// testdata/main-scripts.txt run. The scripts are sorted into folders by subject. To run one script, or a folder:
//
//	make test-script SCRIPT=drift
//	make test-script SCRIPT=rollbacks
//
// The oracle, TestMasking and TestCacheMatchesLiveAfterRandomEdits use random input from the seed TAZUNA_TEST_SEED.
// TAZUNA_TEST_ORACLE (objects of each kind), TAZUNA_TEST_MASKING (a duration) and
// TAZUNA_TEST_SEQUENCES (rounds) make them run longer. TestHelmOracle compares the lives of random
// charts with Helm's. It uses the same seed, and TAZUNA_TEST_CHARTS is its number of charts.
// Before each upgrade, it checks diff --from helm. TestHelmDiffOracle does that after edits by hand.
// TestHelmOracleUnderAdmission does the same for moves of hosts and node ports. All of them also run the job of the
// guide "Keep Helm", and TestHelmJobOracle runs it before upgrades that fail or delete data.
//
// # The oracles of the diff
//
// Run these three tests after you change how objects are compared or applied:
//
//   - TestOracle edits objects of 24 kinds at random, in the cluster and in the files. The plugin and
//     `kubectl diff --server-side --force-conflicts` must find the same changed objects.
//   - TestUpgradeOracle upgrades the same objects with `kubectl apply` and with the plugin. If kubectl succeeds, the
//     plugin must produce the same spec, without additional changes to a Pod template.
//   - TestRemovalOracle adds, changes and removes about 300 fields, and then rolls back. After each step, an object
//     must equal a new installation of the same files. The exceptions are the fields that the server keeps
//     (docs/reference/diff.md), a caBundle, and CRDs, which a rollback keeps.
//
// If TestOracle fails, it prints the object and its edits. Turn the case into a script, and fix the plugin. If the
// disagreement is intended, keep the test from generating it, and add it below.
//
// Only kubectl finds a difference in these cases:
//
//   - Only metadata.generation would change, as after an empty list that the server drops.
//   - Only the plugin's label applyset.kubernetes.io/part-of differs.
//   - A list of the type set has another order.
//   - A file has null for a set field that isn't nullable. For the plugin, that is the same as omitting the field.
//   - The cluster decides the value, or a rule ignores it.
//
// Only the plugin finds one in these:
//
//   - A field has left the files, and another manager also owns it. The plugin stops owning the field.
//   - A file has a changed status, and the kind has a status subresource.
//   - serviceAccountName was removed, or only serviceAccount has changed.
//   - An object has left the files. The plugin lists it as left over.
//
// TestOracle generates no change that a server-side apply refuses, such as a new empty list or map in a custom
// resource. It leaves out most immutable fields, kinds without patches, and the objects of other tools.
//
// # Scripts
//
// Scripts run concurrently, and fifty of them share a control plane. Each has its own name $ID, which
// consists of the script's name and four random characters. Everything outside its namespace $NS must
// have a name that starts with $ID. Both words are also replaced in the files of the script. The
// namespace tazuna exists. A script that needs a cluster without it uses own-controlplane.
//
// $KUBECONFIG is a copy of the administrator's kubeconfig with the default namespace $NS. $CONTEXT,
// $CLUSTER and $USER are the names in it. $CONTROLPLANE is the directory of the control plane, and
// $BIN that of the programs.
//
// After its last successful apply and its last destroy, each script repeats the command. The
// repeated command must send no write request. This doesn't apply to --always-write and to input
// from stdin. If the last apply must write again, the script gives the reason with writes-again.
//
// If any step prints a command of the plugin, the real command line must accept it. If a step passes
// --context or --kubeconfig, each printed command for the cluster must repeat that flag.
// A run must print no remark twice. If it passes --fail-on warning, its plan must have no warning.
//
// The condition [kubernetes:1.30] holds on that version of the server and on later ones. [ready-made]
// holds unless the control plane was compiled from the sources of Kubernetes. `make test-all` repeats a script with
// one of these conditions on the oldest and the newest Kubernetes.
//
// Additional commands of scripts:
//
//	[!] tazuna ARG...         run kubectl-tazuna; with ! it must fail
//	[!] kubectl ARG...        run the real kubectl; for get and create namespace, its code runs
//	                          inside the test
//	cpctl ARG...              run controlplane with --dir, see its README
//	[!] follow TEXT [ARG...]  run the first command with TEXT that the last step or the last tazuna
//	                          has printed, and add ARG, such as -y
//	[!] follow FLAG [ARG...]  repeat the last tazuna with FLAG, which it must have printed
//	follow-flags FLAG...      repeat the last tazuna with the flags of its last line, which must be these
//	agree TYPE CODES ARG...   run diff, plan --save, the dry run and apply --yes. They and the comment must
//	                          report the same obstacles. CODES has their exit codes, such as 0,3,3,3
//	code N                    check the exit code of the last tazuna, kubectl or on-terminal
//	[!] writes N              check the number of write requests of the last tazuna
//	requests                  print the requests of the last tazuna, one JSON object a line
//	apply-twice ARG...        run tazuna apply -y ARG... twice; the second one must write nothing
//	writes-again REASON       allow the repeated apply to write
//	verdicts ARG...           run tazuna diff -o json ARG... and print a sorted line for each
//	                          difference: operation, object, path, reason and managers
//	[!] json TEMPLATE [WANT]  apply a kubectl jsonpath to the last standard output and compare
//	waitfor [-t 30s] [-m REGEXP] PROGRAM ARG...
//	                          repeat until the program succeeds (and its output matches)
//	terminal FILE COMMAND     run a shell command on a terminal; FILE has lines `see REGEXP`,
//	                          `type "KEYS"`, `resize COLUMNS` and `run COMMAND`
//	[!] on-terminal COMMAND   run a shell command on a terminal without input, and print its output
//	replace REGEXP TEXT FILE...
//	                          replace every match with the literal TEXT, and fail if a file doesn't
//	                          change; ^ and $ match at each line, and '.*word.*\n' is a whole line
//	mode OCTAL FILE           check the permissions of a file
//	own-controlplane [CONTEXT] [--FLAG...]
//	                          use an empty control plane alone; with a name, it is an additional
//	                          context, and its directory is $WORK/cpCONTEXT; the flags are those of
//	                          controlplane start
//	captured-files            copy test/testdata/formats/files, which earlier releases have applied
//	capture COMMIT            save the objects of the cluster as test/testdata/formats/COMMIT.json
//	restore COMMIT            write those objects to the cluster; it needs own-controlplane
//	package NAME              copy test/testdata/packages/NAME and build its batch binary
//	deckhouse                 copy test/testdata/deckhouse, programs that answer like Deckhouse
//	role NAME USER            write docs/rbac/NAME.yaml for this user to NAME.yaml
//	k9s KEY RESOURCE GROUP NAMESPACE NAME
//	                          run the plugin of docs/k9s/plugins.yaml for a key and an object
//	registry [secure]         start an OCI registry for this script at $REGISTRY; with secure, it
//	                          has TLS (ca.pem) and only accepts robot with c0rrect-horse
//	chart-repository DIR      serve the charts in DIR from a chart repository at $CHARTS
//	serve DIR                 serve the files in DIR at $CHARTS, with a login below /private/
//	push chart|files DIR REF  push a directory to a registry, as a chart or as a tar
//	expand FILE...            replace $REGISTRY, $CHARTS and $WORK in files
//	skewed-clock FILE DURATION
//	                          write a kubeconfig with which the client's clock seems to be ahead
//	                          of the control plane, or behind it if the duration is negative
//	proxy FILE HABIT NUMBER   write a kubeconfig for a proxy: max-body BYTES refuses larger requests,
//	                          silent-after SECONDS stops forwarding each watch, and page STATUS
//	                          answers every request with a web page
//	transcript FILE           run the commands in the terminal log FILE until their output matches,
//	                          apart from times and similar values; with TAZUNA_TEST_UPDATE=1, write
//	                          the current output instead
//	extension-server GROUP    serve a group through the aggregator, with kinds that don't support
//	                          patches
//
// Scripts must also work with the programs of macOS. test/house/portable_test.go lists the forms to
// avoid. Give --socket a relative path, since $WORK may be too long for a socket. More programs
// are on the PATH, also for shell scripts:
//
//	sha256-hex [FILE...]      print the SHA-256 of each file, or of the standard input
//	time-limit DURATION PROGRAM ARG...
//	                          run a program and pass on its exit code; kill it after DURATION
//	while-held FILE PROGRAM ARG...
//	                          wait until cpctl fault --hold FILE holds a request, run the program,
//	                          and then release the request
//	sample N CASE...          print the cases, or N of them if TAZUNA_TEST_SAMPLE has a seed
package e2e
