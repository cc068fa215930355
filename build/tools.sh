#!/usr/bin/env bash
# Installs the linters and the third-party clients that tests drive, in pinned versions, into target/tools.
# Does nothing where they are current. Needs npm and micromamba.
# "tools.sh BROKER…" installs only those brokers. Tests need a broker only to record a transcript.
set -euo pipefail
cd "$(dirname "$0")/.."

. build/conda-forge.sh
# This boto3 is old on purpose: applications do not change their SDK each month.
CONDA_PACKAGES=(python=3.11 ruff=0.16.9 mypy=2.3.0 shellcheck=0.11.0 boto3=1.35.99 kubernetes-helm=4.2.0)

# from_npm NAME FOLDER installs what the lock file in FOLDER names.
from_npm() {
  local into=$TOOLS/$1
  cmp -s "$2/package-lock.json" "$into/installed" && return
  need npm 'Node.js 26 or newer'
  echo "installing the packages of $2/package.json"
  mkdir -p "$into"
  cp "$2/package.json" "$2/package-lock.json" "$into"
  (cd "$into" && npm ci --loglevel=error --include=dev --ignore-scripts --no-audit \
    --no-fund --no-update-notifier)
  cp "$2/package-lock.json" "$into/installed"
}

# from_maven NAME copies the jars of that peer into target/NAME.
from_maven() {
  local pom=verification/benchmark/peers/$1.xml into=target/$1
  cmp -s "$pom" "$into/installed" && return
  echo "installing the jars of $pom into $into"
  rm -rf "$into"
  ./mvnw -B -q -f "$pom"
  cp "$pom" "$into/installed"
}

install_broker() {
  case $1 in
    rabbitmq) from_conda_forge rabbitmq rabbitmq-server=4.2.5 ;;
    artemis | kafka | pulsar | rocketmq | vertx-bridges) from_maven "$1" ;;
    *)
      echo "$0: there is no broker '$1': name artemis, kafka, pulsar, rabbitmq, rocketmq or vertx-bridges" >&2
      exit 2
      ;;
  esac
}

if (($# > 0)); then
  for broker; do install_broker "$broker"; done
  exit
fi

{
  from_npm sqs verification/sqs/src/test/clients
  from_npm protocols verification/protocols/src/test/clients
  from_npm lint build/lint
} &
npm=$!
from_conda_forge conda "${CONDA_PACKAGES[@]}"
from_conda_forge seaweedfs seaweedfs=4.18
# Tests run the tools and clients among the jars of Kafka and RocketMQ.
from_maven kafka
from_maven rocketmq
from_maven pulsar-spring
from_maven rocketmq-4
from_maven rocketmq-spring
wait "$npm"
