#!/usr/bin/env bash
# The preStop hook of a node: returns when the cluster can do without the node.
# Usage: delay-stop.sh READY_NODES REPLICAS
# READY_NODES is a name that resolves to the pods that are ready and not terminating.
# Kubernetes asks no disruption budget during a rolling update, but it waits for this script.
set -u
ready_nodes=$1 replicas=$2 override=${TMPDIR:-/tmp}/stop-now
# The node's options, such as the port of an agent, could keep a second JVM from starting.
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
# The command shares the memory limit of the node.
export SLUICE_JAVA_OPTS='-Xms16m -Xmx32m'

# Kubernetes discards the output of a hook, so this writes into the log of the container.
log() {
  echo "preStop: $1" >>"${CONTAINER_LOG:-/proc/1/fd/2}" || true
}

# The retries outlast an election.
is_ready() {
  curl --silent --fail --noproxy '*' --max-time 5 --retry 4 --retry-delay 2 --retry-all-errors --output /dev/null \
    "$SLUICE_SERVER/readyz"
}

# If all pods are terminating, as after `helm uninstall`, they must not wait for each other.
# The second name shows that DNS works at all.
all_nodes_stop() {
  ! getent ahosts "$ready_nodes" >/dev/null && getent ahosts kubernetes.default.svc >/dev/null
}

# Of pods that are told to stop together, the later ones go first, so that the earlier ones find them down.
sleep $((5 * (replicas - 1 - ${POD_NAME##*-})))

logged='' lonely_rounds=0
until [[ -e $override ]] || reason=$(sluice node can-stop "$SLUICE_NODE_ID" 2>&1); do
  if ! is_ready; then
    log "the node is told to stop, because it is not ready (if it hangs: kubectl delete pod $POD_NAME --now)"
    break
  fi
  all_nodes_stop && lonely_rounds=$((lonely_rounds + 1)) || lonely_rounds=0
  if ((lonely_rounds == 3)); then
    log 'the node stops, because no other node stays'
    break
  fi
  [[ $reason == "$logged" ]] || log "$reason (to stop it anyway: kubectl exec $POD_NAME -- touch $override)"
  logged=$reason
  sleep 3
done
