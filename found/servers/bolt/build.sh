#!/bin/sh
# sh build.sh DIRECTORY: builds kv.go as DIRECTORY/bin/bolt-kv. Needs Go and Debian's golang-github-boltdb-bolt-dev.
set -eu
GO111MODULE=off GOPATH=/usr/share/gocode go build -o "$1/bin/bolt-kv" "$(dirname "$0")/kv.go"
