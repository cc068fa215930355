#!/usr/bin/env bash
# Fails if an upgrade would stop a node that the cluster needs.
# Usage: check-upgrade.sh NAME DOMAIN:PORT REPLICAS SECONDS upgrade|rollback
# It asks only /readyz, which needs no token, and which all releases have. It waits up to SECONDS for a pod.
set -u
name=$1 domain=$2 replicas=$3 patience=$4 change=$5

# Helm leaves a rejected rollback pending, and begins no upgrade meanwhile.
reject() {
  if [[ $change == rollback ]]; then
    echo "First end this rollback: kubectl delete secret" \
      "-l owner=helm,status=pending-rollback,name=${RELEASE:-RELEASE}${NAMESPACE:+ --namespace $NAMESPACE}"
  fi
  exit 1
}

is_ready() {
  curl --silent --fail --noproxy '*' --max-time 3 --output /dev/null "http://$name-$1.$domain/readyz"
}

# A node that was removed from the cluster exits, so it is not ready.
check_surplus_pods() {
  local pod
  for ((pod = replicas; pod < replicas + 8; pod++)); do
    is_ready "$pod" || continue
    echo "Nothing was changed: replicas is $replicas, but $name-$pod is still a node of the cluster."
    echo "Run 'kubectl exec $name-0 -- sluice node remove $name-$pod --yes', and wait until that node has exited."
    reject
  done
}

# check_secret ROLE VALUE CHECKSUM compares a generated secret with its value in the revision of a rollback.
check_secret() {
  [[ -n $2 && $(printf %s "$2" | sha256sum) != "$3 "* ]] || return 0
  echo "Nothing was changed: the secret $name-$1 has changed since that revision, and would get its former value."
  echo "Upgrade with the values of that revision instead. To get the former secret back, add --no-hooks."
  reject
}

# Kubernetes replaces the pods from the last to the first, and waits for each. So only a pod that is down before a ready
# pod does harm. Sets last_ready and down.
survey() {
  local pod
  last_ready='' down=''
  for ((pod = replicas - 1; pod >= 0; pod--)); do
    if is_ready "$pod"; then
      last_ready=${last_ready:-$name-$pod}
    elif [[ -n $last_ready ]]; then
      down+=" $name-$pod"
    fi
  done
}

check_secret cluster "${CLUSTER_SECRET:-}" "${CLUSTER_CHECKSUM:-}"
check_secret admin "${ADMIN_SECRET:-}" "${ADMIN_CHECKSUM:-}"
survey
# A network policy can take some seconds to admit a new pod.
while [[ -n $down && $change == upgrade && $SECONDS -lt $patience ]] \
  || [[ -z $last_ready && $SECONDS -lt $((patience / 6)) ]]; do
  sleep 2
  survey
done
check_surplus_pods
# A rollback is often the repair of a pod that is down.
if [[ -n $down && $change == upgrade ]]; then
  echo "Nothing was changed: the upgrade would stop $last_ready while these pods are not ready:$down."
  echo "Repair them first. If the repair needs this upgrade, see 'A pod is down' in docs/operations/kubernetes.md."
  exit 1
fi
echo "The $change can begin. The last ready pod is: ${last_ready:-none}"
