#!/bin/sh
# sh build.sh DIRECTORY: builds the benchmark's key-value server as DIRECTORY/bin/raft-kv.
# Needs Debian's golang-go, golang-github-hashicorp-raft-dev and golang-github-hashicorp-raft-boltdb-dev.
set -eu
GO111MODULE=off GOPATH=/usr/share/gocode go build -o "$1/bin/raft-kv" \
  "$(dirname "$0")/../../../bench/clusters/servers/hashicorp-raft/kv.go"
