#!/bin/bash
# bash reproduce.sh [--control]: reproduces the bug without Momus, on 127.0.0.11 to 127.0.0.13, port 8080. Needs Linux.
# `openraft-kv` must be on the PATH; build.sh builds it. With --control, the deposed leader does not purge.
set -u
cd "$(mktemp -d)" || exit
declare -A pid
trap 'kill -9 "${pid[@]}" 2>/dev/null' EXIT
start() {
  mkdir -p "$1"
  openraft-kv self="127.0.0.1$1" data="$1" founders=127.0.0.11,127.0.0.12,127.0.0.13 \
    heartbeat=500 snapshot-every=1000 keep-logs=1000 >>"$1.log" 2>&1 &
  pid[$1]=$!
  disown
}
call() { curl --silent --noproxy '*' --max-time 5 "http://127.0.0.1$1:8080/" --data "{\"f\":\"$2\",\"value\":${3:-null}}"; }
leads() { call "$1" status | grep -q '"leads":true'; }

start 2; start 3; sleep 0.5; start 1; sleep 1
leads 1 || { echo 'node 1 does not lead; try again'; exit 2; }
{
  call 1 add 0; sleep 1
  kill -9 "${pid[3]}"
  sleep 0.6 & second_backoff=$!
  for n in 1 2 3; do call 1 add $n; done
  call 1 snapshot; sleep 0.05
  for n in 4 5 6; do call 1 add $n; done
  wait $second_backoff

  call 2 elect
  while leads 1; do call 1 elements; done
  [ "${1:-}" = --control ] || call 1 purge
  # Only the deposed leader reaches node 3.
  kill -STOP "${pid[2]}"; start 3; sleep 1; kill -CONT "${pid[2]}"
  sleep 6
} >/dev/null
grep -E 'log gap|stopped' 3.log || echo 'node 3 has no gap'

kill -9 "${pid[3]}" 2>/dev/null; sleep 0.1; : >3.log; start 3; sleep 2
echo "after a restart, node 3 applies: $(awk '/^applied/ { printf "%s ", $2 }' 3.log)"
grep -o 'LogIndexNotFound[^}]*}' 3.log || echo 'node 3 has started'
