#!/usr/bin/env bash
# The preStop hook of a node: returns when the cluster can do without the node. Usage: delay-stop.sh READY_NODES
# READY_NODES is a name that resolves to the pods that are ready and not terminating.
# Kubernetes asks no disruption budget during a rolling update, but it waits for this script.
set -u
ready_nodes=$1 override=${TMPDIR:-/tmp}/stop-now
# The node's options, such as the port of an agent, could keep a second JVM from starting.
unset SLUICE_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS

# Kubernetes discards the output of a hook, so this writes into the log of the container.
log() {
  echo "preStop: $1" >>"${CONTAINER_LOG:-/proc/1/fd/2}"
}

# The retries outlast an election.
is_ready() {
  curl --silent --fail --noproxy '*' --max-time 5 --retry 4 --retry-delay 2 --retry-all-errors --output /dev/null \
    "$SLUICE_SERVER/readyz"
}

# If all pods are terminating, as after `helm uninstall`, they must not wait for each other.
any_node_stays() {
  getent ahosts "$ready_nodes" >/dev/null
}

logged=''
until [[ -e $override ]] || reason=$(sluice node can-stop "$SLUICE_NODE_ID" 2>&1); do
  is_ready && any_node_stays || exit 0
  [[ $reason == "$logged" ]] || log "$reason (to stop it anyway: kubectl exec $POD_NAME -- touch $override)"
  logged=$reason
  sleep 5
done
