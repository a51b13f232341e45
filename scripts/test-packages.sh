#!/usr/bin/env bash
# The Debian packages that the tests need, besides the servers that `momus doctor --install` installs. Tests never install them.
#   test-packages.sh install GROUP...   installs the missing packages, as root; no server is started
#   test-packages.sh check GROUP...     fails if a package is missing
# Groups: common, ssh, containers, emulators, nightly.
set -euo pipefail

# Each entry is PROGRAM_OR_FILE[:PACKAGE,...].
python=/usr/lib/python3/dist-packages
common=(
  # Servers.
  /usr/share/zookeeper/bin/zkServer.sh:zookeeper nats-server redis-cli:redis-tools sqlite3
  # MariaDB, and the Python drivers of the SQL protocols.
  /usr/sbin/mariadbd:mariadb-server $python/psycopg:python3-psycopg $python/pymysql:python3-pymysql
  # The jars of Kafka and Cassandra.
  mvn:maven
  # HTML reports.
  chromium
  # Images of compose files.
  docker-registry openssl zstd
  # Traced programs are compared with the real kernel, and machine code with GNU as.
  gcc:gcc,libc6-dev g++:g++ dwz:dwz as:binutils aarch64-linux-gnu-as:binutils-aarch64-linux-gnu
  # Core files and the remote protocol.
  gdb
  # Clients in other languages.
  /usr/bin/python3:python3 curl go:golang-go rustc javac:default-jdk-headless /usr/share/java/jackson-databind.jar:libjackson2-databind-java
  $python/redis:python3-redis $python/pymongo:python3-pymongo
)
# ssh-hosts.sh
ssh=(/usr/sbin/sshd:openssh-server ssh:openssh-client /usr/sbin/nft:nftables)
# container-engine.sh: the engine, and the programs of its images.
containers=(
  dockerd:docker.io iptables /usr/sbin/nft:nftables /var/lib/dpkg/info/busybox-static.list:busybox-static
  /usr/lib/postgresql/15/bin/postgres:postgresql-15 redis-server nginx:nginx-light haproxy
  mosquitto mosquitto_sub:mosquitto-clients prometheus prometheus-node-exporter
  $python/psycopg2:python3-psycopg2 $python/redis:python3-redis
)
# arm64-machine.sh and debian-machine.sh
emulators=(mmdebstrap qemu-system-aarch64:qemu-system-arm qemu-system-x86_64:qemu-system-x86 cpio depmod:kmod)
nightly=(
  # A dqlite cluster, and SQLite from PHP.
  dqlite-demo:go-dqlite /usr/share/doc/php-sqlite3:php-cli,php-sqlite3
  # Cassandra 5.0 does not start on a newer Java.
  /usr/share/doc/openjdk-17-jre-headless:openjdk-17-jre-headless
  # examples/roles
  ceph-mon ceph-osd /usr/share/doc/python3-rados:python3-rados
  /usr/sbin/mfsmaster:moosefs-master /usr/sbin/mfschunkserver:moosefs-chunkserver /usr/share/doc/libmfsio1:libmfsio1
)

[[ $* =~ ^(install|check)(\ (common|ssh|containers|emulators|nightly))+$ ]] || { sed -n 2,5p "$0" >&2 && exit 64; }
action=$1 missing=()
shift
for group in "$@"; do
  entries="$group[@]"
  for entry in "${!entries}"; do
    packages=${entry#*:}
    command -v "${entry%%:*}" >/dev/null || [[ $entry == /* && -e ${entry%%:*} ]] || missing+=(${packages//,/ })
  done
done
[ ${#missing[@]} -gt 0 ] || exit 0

if [ "$action" = check ]; then
  echo "missing Debian packages: ${missing[*]}; as root, run: $0 install $*" >&2
  exit 1
fi
apt-get update -qq
DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
