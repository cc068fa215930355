#!/usr/bin/env bash
# The image's health check: exits with 0 if the node in this container passes /healthz, with or without TLS.
set -u

request() {
  printf 'GET /healthz HTTP/1.0\r\n\r\n'
}

is_ok() {
  local status
  read -r -t 2 status && [[ $status == HTTP/*' 200 '* ]]
}

plain() (
  exec 3<>"/dev/tcp/127.0.0.1/$1" && request >&3 && is_ok <&3
) 2>/dev/null

# The certificate names the node as clients reach it, so it is not verified here.
tls() {
  request | timeout 2 openssl s_client -quiet -connect "127.0.0.1:$1" 2>/dev/null | is_ok
}

# Prints the port in a variable without its line end. Prints the default if the variable is empty or a service link.
port_in() {
  if [[ $1 =~ ^[^[:alnum:]]*([0-9]+)[[:space:]]*$ ]]; then echo "${BASH_REMATCH[1]}"; else echo "$2"; fi
}

# The operators' port never requires TLS or a PROXY protocol header.
if [[ -n ${SLUICE_ADMIN_HOST:-} ]] && plain "$(port_in "${SLUICE_ADMIN_PORT:-}" 7615)"; then
  exit 0
fi
port=$(port_in "${SLUICE_GATEWAY_HTTP_PORT:-}" 7611)
if [[ -n ${SLUICE_GATEWAY_TLS_CERT:-} ]]; then
  tls "$port"
else
  # A configuration file may turn TLS on.
  plain "$port" || tls "$port"
fi
