#!/usr/bin/env bash
# Waits for a ready node, and applies the definitions of tenants. The arguments are options of `sluice apply`.
set -u

until curl --silent --fail --noproxy '*' --max-time 5 --output /dev/null "$SLUICE_SERVER/readyz"; do
  echo "waiting for a ready node at $SLUICE_SERVER"
  sleep 5
done
# A generated secret would end up in the log of the pod.
sluice apply --safe --no-generated-secrets "$@" && exit
echo "In the chart's values, tenants.allow gives --allow, and tenants.secretName gives the variables of secretEnv."
exit 1
