// Package node runs the plugin against real containers, in the cluster of $KUBECONFIG. Start it with
// `make test-node`. kind.sh creates such a cluster.
//
// The tests install and remove the packages controller, so they refuse a cluster without this mark:
//
//	kubectl label namespace kube-system tazuna.dev/test-cluster=true
//
// These variables name the images:
//
//	TAZUNA_NODE_BUSYBOX     BusyBox, with a tag. Its default command must keep running
//	TAZUNA_NODE_PLUGIN      this build of the plugin as the entry point, without a shell
//	TAZUNA_NODE_PLUGIN_SH   the same with BusyBox
//	TAZUNA_NODE_TRAEFIK     Traefik 3.1 or later as the entry point
//	TAZUNA_NODE_POSTGRES    PostgreSQL and a shell on the PATH, and a user with the ID 70
//	TAZUNA_NODE_REGISTRY    where packages are pushed: http[s]://[LOGIN:PASSWORD@]HOST/PATH. This machine,
//	                        the node and the Pods must reach it. With a login, pull Secrets are tested too
//
// With TAZUNA_TEST_UPDATE=1, the tests record the statuses and events of the kubelet in
// plugin/engine/diagnose/cause/testdata, where table tests judge them without a node.
package node
