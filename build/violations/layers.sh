# Sourced by plant-violations.sh.
# shellcheck shell=bash disable=SC2046

LAYERS=(test -Dquick -Dmaven.test.skip=false -Dtest=ModuleDependenciesTest -Dsurefire.failIfNoSpecifiedTests=false
  -pl build/architecture -am)
must_pass "the tree's layers" "${LAYERS[@]}"

for arrow in config:protocol metrics:config protocol:metrics log:protocol queue-groups:archive \
  tenant-manager:client gateway:log client:config internal/local:protocol cli:app app:client \
  verification/benchmark:gateway; do
  from=${arrow%:*}
  to=${arrow#*:}
  dependency "$from" "io.sluice:sluice-$to"
  must_fail "${LAYERS[@]}"
  because "$from -> $to" " -> sluice-$to"
  restore
done
