# Sourced by plant-violations.sh.
# shellcheck shell=bash disable=SC2046

LAYERS=(test -Dquick -Dmaven.test.skip=false -Dtest=ModuleDependenciesTest -Dsurefire.failIfNoSpecifiedTests=false
  -pl build/architecture -am)
must_pass "the tree's layers" "${LAYERS[@]}"

ARROWS='config:protocol metrics:config protocol:vertx-access log:protocol queue-groups:archive tenant-manager:client
  gateway:log client:config internal/local:protocol cli:app app:client verification/benchmark:gateway'
for arrow in $ARROWS; do dependency "${arrow%:*}" "io.sluice:sluice-${arrow#*:}"; done
must_fail "${LAYERS[@]}"
for arrow in $ARROWS; do
  from=${arrow%:*}
  to=${arrow#*:}
  package=${from##*/}
  because "$from -> $to" "io\.sluice\.${package//-/} -> sluice-$to"
done
