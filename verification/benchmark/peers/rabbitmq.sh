#!/usr/bin/env bash
# Runs the RabbitMQ of "build/tools.sh rabbitmq" on loopback, for tests and benchmarks, until its standard input ends:
#   rabbitmq.sh FOLDER AMQP_PORT EPMD_PORT DISTRIBUTION_PORT
# With further arguments, it runs rabbitmqctl for that node. The user is test:test, the vhosts are t0 to t7.
# With MANAGEMENT_PORT in the environment, it also runs the management API there, and the shovel.
# With MORE_PORTS, it runs a further node of the cluster for each two of them: its AMQP port and its distribution port.
set -euo pipefail
prefix=$(cd "$(dirname "$0")/../../../target/tools/rabbitmq" && pwd)
cd "$1"
export HOME=$PWD PATH=$prefix/lib/rabbitmq/sbin:$prefix/bin:$PATH LC_ALL=C.UTF-8
export ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT=$3 RABBITMQ_DIST_PORT=$4
export ERL_FLAGS='-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}'
export RABBITMQ_NODENAME=peer@localhost RABBITMQ_MNESIA_BASE=$PWD/data RABBITMQ_LOG_BASE=$PWD/log
export RABBITMQ_CONFIG_FILE=$PWD/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/plugins
[ $# -eq 4 ] || exec rabbitmqctl "${@:5}"

echo '[].' >plugins
printf '%s\n' "listeners.tcp.1 = 127.0.0.1:$2" 'distribution.listener.interface = 127.0.0.1' \
  "load_definitions = $PWD/definitions.json" >rabbitmq.conf
if [ -n "${MANAGEMENT_PORT:-}" ]; then
  echo '[rabbitmq_management,rabbitmq_shovel].' >plugins
  printf '%s\n' 'management.tcp.ip = 127.0.0.1' "management.tcp.port = $MANAGEMENT_PORT" \
    'collect_statistics_interval = 500' >>rabbitmq.conf
fi
vhosts=$(printf ',{"name":"%s"}' t{0..7})
grants=$(printf ',{"user":"test","vhost":"%s","configure":".*","write":".*","read":".*"}' t{0..7})
printf '{"users":[{"name":"test","password":"test","tags":["administrator"]}],"vhosts":[%s],"permissions":[%s]}' \
  "${vhosts#,}" "${grants#,}" >definitions.json

# Each program gets a process group of its own.
set -m
epmd -address 127.0.0.1 -port "$3" </dev/null &
epmd=$!
groups=("-$epmd")
rabbitmq-server </dev/null &
groups+=("-$!")
trap 'kill -KILL -- "${groups[@]}"; wait' EXIT
read -r -a more <<<"${MORE_PORTS:-}"
for ((i = 0; i < ${#more[@]}; i += 2)); do
  # The first node makes the cookie and the definitions, which the others get by joining it.
  until (: <"/dev/tcp/127.0.0.1/$2") 2>/dev/null; do sleep 1; done
  printf '%s\n' "listeners.tcp.1 = 127.0.0.1:${more[i]}" 'distribution.listener.interface = 127.0.0.1' \
    'cluster_formation.peer_discovery_backend = classic_config' \
    "cluster_formation.classic_config.nodes.1 = $RABBITMQ_NODENAME" >"more$i.conf"
  RABBITMQ_NODENAME=more$i@localhost RABBITMQ_DIST_PORT=${more[i + 1]} RABBITMQ_CONFIG_FILE=$PWD/more$i.conf \
    rabbitmq-server </dev/null &
  groups+=("-$!")
done
set +m
cat >/dev/null
