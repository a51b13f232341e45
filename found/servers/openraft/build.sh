#!/bin/sh
# sh build.sh DIRECTORY: builds the benchmark's key-value server as DIRECTORY/bin/openraft-kv. Needs Cargo.
set -eu
mkdir -p "$1/bin" "$1/source"
cp "$(dirname "$0")"/../../../bench/clusters/servers/openraft/* "$1/source"
cargo build --release --manifest-path "$1/source/Cargo.toml" --target-dir "$1/target"
cp "$1/target/release/kv" "$1/bin/openraft-kv"
