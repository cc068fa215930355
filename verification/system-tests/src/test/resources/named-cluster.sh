#!/usr/bin/env bash
# Three nodes that know each other by name, on IPv6. One returns under another address. Then two return
# at each other's addresses, and their names follow late.
# Usage: unshare --net --mount --pid --fork --kill-child --mount-proc bash named-cluster.sh FOLDER COMMAND…
# The namespaces have no network but their loopback, and end all nodes when this script ends.
set -euo pipefail
[[ $$ == 1 ]] || { echo "run this in namespaces of its own: see the usage" >&2; exit 2; }
cd "$1"
shift
command=("$@")
export SLUICE_ADMIN_TOKEN=a-token-for-this-test-only SLUICE_CLUSTER_INSECURE=true SLUICE_LOG_SHARDS=1
export SLUICE_CLUSTER_NODES='n1=n1.test:7612,n2=n2.test:7612,n3=n3.test:7612' SLUICE_CLUSTER_SECRET_KEY=$PWD/secret

start() {
  "${command[@]}" up --node-id "$1" --data "$1" --cluster-host "$2" --gateway-host "$2" >"$1.log" 2>&1 &
}

get() {
  curl -gfsS --noproxy '*' -m 2 -H "Authorization: Bearer $SLUICE_ADMIN_TOKEN" "http://[$1]:7611$2" 2>/dev/null
}

# Ready needs Raft; the other two count the nodes that are heard on the bus, and the members of the grid.
is_joined() {
  get "$1" /readyz >/dev/null \
    && [[ $(get "$1" /v1/cluster | grep -o '"alive":true' | wc -l) == 3 ]] \
    && [[ $(get "$1" /metrics | grep '^sluice_grid_members ') == *' 3.0' ]]
}

await() {
  local began=$SECONDS address
  for address in "${@:2}"; do
    until is_joined "$address"; do
      ((SECONDS - began < $1)) || { echo "$address has not joined in $1 s"; tail -n 20 ./*.log; exit 1; }
      sleep 1
    done
  done
  echo "joined in $((SECONDS - began)) s"
}

ip link set lo up
for i in 1 2 3 4; do ip address add "fd00::$i/128" dev lo nodad; done
printf '127.0.0.1 localhost %s\nfd00::1 n1.test\nfd00::2 n2.test\nfd00::3 n3.test\n' "$HOSTNAME" >hosts
mount --bind hosts /etc/hosts
(umask 077 && head -c 32 /dev/urandom | base64 >secret)

pids=()
for i in 1 2 3; do start "n$i" "fd00::$i" && pids[i]=$!; done
await 160 fd00::1 fd00::2 fd00::3

# SIGHUP must not end a node.
kill -HUP "$(jobs -p | head -n 1)"

kill -KILL $!
ip address delete fd00::3/128 dev lo
moved=$(sed 's/fd00::3/fd00::4/' hosts)
echo "$moved" >hosts
start n3 fd00::4
await 70 fd00::4 fd00::1 fd00::2

kill -KILL "${pids[2]}" $!
wait "${pids[2]}" $! || true
start n2 fd00::4
start n3 fd00::2
# The stale names lead both to themselves, and n1 to the wrong one.
for log in n2 n3; do
  began=$SECONDS
  until grep -q 'bus connection .* but has reached node' "$log.log"; do
    ((SECONDS - began < 70)) || { echo "$log has refused no connection"; tail -n 20 ./*.log; exit 1; }
    sleep 1
  done
done
# Their first reports may reach n1 after the refusals.
began=$SECONDS
until [[ $(get fd00::1 /v1/cluster | grep -o 'starting or stopping' | wc -l) == 2 ]]; do
  ((SECONDS - began < 30)) || { echo "n1 does not show two stranded nodes:"; get fd00::1 /v1/cluster; exit 1; }
  sleep 1
done
swapped=$(sed 's/fd00::2 n2/fd00::4 n2/; s/fd00::4 n3/fd00::2 n3/' hosts)
echo "$swapped" >hosts
await 70 fd00::1 fd00::2 fd00::4
