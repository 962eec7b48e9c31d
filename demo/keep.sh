#!/bin/sh
# Stops the controller and the control plane of a finished demo, and removes its directory:
#
#	sh demo/keep.sh BIN DIR CONTROLLER-PID SECONDS
#
# It waits until the time is over, the file DIR/running is removed, or the controller has ended.
set -u

bin=$1
dir=$2
controller=$3
deadline=$(($(date +%s) + $4))

while kill -0 "$controller" 2>/dev/null; do
	if [ ! -e "$dir/running" ] || [ "$(date +%s)" -ge "$deadline" ]; then
		kill "$controller"
		break
	fi
	sleep 1
done
sleep 2 # the controller releases its Lease
"$bin/controlplane" stop --dir "$dir/cp"
rm -rf "$dir"
