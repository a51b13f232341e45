#!/usr/bin/env bash
# A container engine for tests, and some images, from Debian's packages alone: no registry and no systemd, and the machine's own network and
# firewall stay as they are, because the engine lives in a network namespace. As root.
#   container-engine.sh up      starts it and makes images of the machine's own programs: node:26, redis:7, postgres:15, and
#                               node-with-postgres:26, in which Momus itself can run
#   container-engine.sh stacks  adds the images of the stacks: python:3, nginx:1, haproxy:2, mosquitto:2, prometheus:2, node-exporter:1
#   container-engine.sh down    ends it and takes everything away
# DOCKER_HOST is then unix:///run/momus-engine/docker.sock
set -euo pipefail
RUN=/run/momus-engine
DATA=/var/tmp/momus-engine
NAMESPACE=momus-engine
export DOCKER_HOST=unix://$RUN/docker.sock

engine() {
  mkdir -p "$RUN" "$DATA"
  ip netns add "$NAMESPACE"
  ip -n "$NAMESPACE" link set lo up
  # Without CAP_SYS_RESOURCE no process can lower its OOM score, and dockerd ends if it is to.
  nsenter --net="/run/netns/$NAMESPACE" -- setsid dockerd --data-root "$DATA/data" --exec-root "$RUN/exec" --pidfile "$RUN/pid" \
    --host "$DOCKER_HOST" --oom-score-adjust 0 </dev/null >"$RUN/log" 2>&1 &
  local tries
  for tries in $(seq 150); do docker version >/dev/null 2>&1 && return; sleep 0.2; done
  echo "the engine does not answer after $tries tries:" >&2
  tail -5 "$RUN/log" >&2
  return 1
}

root=
# An image begins: busybox, and the users that its programs want.
begin() {
  root=$(mktemp -d "$DATA/root.XXXX")
  chmod 755 "$root"
  mkdir -p "$root"/{usr/bin,usr/sbin,usr/lib,usr/lib64,tmp,run,var/lib,etc,root,proc,sys,dev,data}
  chmod 1777 "$root/tmp"
  local folder
  for folder in bin sbin lib lib64; do ln -s "usr/$folder" "$root/$folder"; done
  add /usr/bin/busybox
  chroot "$root" /usr/bin/busybox --install -s /usr/bin
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/:/bin/sh postgres:x:999:999::/var/lib/postgresql:/bin/sh >"$root/etc/passwd"
  printf '%s\n' root:x:0: nogroup:x:65534: postgres:x:999: >"$root/etc/group"
  echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
}

# Programs and libraries of this machine, with all that they load.
add() {
  local libraries library
  libraries=$({ ldd "$@" 2>/dev/null || true; } | grep -o '/[^ :]*\.so[^ :]*' | sed 's|^/lib|/usr/lib|' | sort -u || true)
  # The place may be taken by a link to busybox, which is replaced, not written through.
  tar -C / -c --dereference --ignore-failed-read -f - $(printf '%s\n' "$@" $libraries | sort -u | sed 's|^/||') 2>/dev/null |
    tar -C "$root" -x --unlink-first
  # An image has no ld.so.cache, by which this machine finds libraries in other places.
  for library in $libraries; do [[ $library == /usr/lib* ]] || ln -sf "$library" "$root/usr/lib"; done
}

# An image is made of what is there so far: keep NAME CHANGE...
keep() {
  local name=$1 changes=() change
  shift
  for change in "$@"; do changes+=(--change "$change"); done
  tar -C "$root" -c . | docker import "${changes[@]}" - "$name" >/dev/null
}

# An image ends: end NAME CHANGE...
end() {
  keep "$@"
  rm -rf "$root"
}

images() {
  local node
  node=$(readlink -f "$(command -v node)")
  begin
  add "$node"
  [ "$node" = /usr/bin/node ] || ln -sf "$node" "$root/usr/bin/node"
  end node:26 'CMD ["node"]'
  begin
  add /usr/bin/redis-server /usr/bin/redis-cli
  end redis:7 'WORKDIR /data' 'VOLUME /data' 'EXPOSE 6379' 'CMD ["redis-server","--bind","0.0.0.0","--protected-mode","no"]'
  begin
  local bin=/usr/lib/postgresql/15/bin
  # Just-in-time compilation alone would bring 110 MB.
  add $bin/{postgres,initdb,pg_ctl,psql,pg_isready,pg_dump,pg_dumpall,createdb} /usr/bin/setpriv $(ls /usr/lib/postgresql/15/lib/*.so | grep -v -e llvmjit -e plperl -e plpython -e pltcl)
  tar -C / -c usr/share/postgresql/15 usr/share/zoneinfo | tar -C "$root" -x
  cp "$(dirname "$0")/postgres-entrypoint.sh" "$root/usr/bin/docker-entrypoint.sh"
  keep postgres:15 'ENV PGDATA=/var/lib/postgresql/data' "ENV PATH=$bin:/usr/sbin:/usr/bin:/sbin:/bin" \
    'VOLUME /var/lib/postgresql/data' 'EXPOSE 5432' 'ENTRYPOINT ["docker-entrypoint.sh"]' 'CMD ["postgres"]'
  # The same files, with Node, npm and the tools of the linux world. Its engine reaches no packages, so it has all of them from the start.
  rm -f "$root"/usr/bin/{sh,ip,mount,umount,unshare,nsenter,cp,chroot}
  add "$node" /usr/bin/{sh,ip,mount,umount,unshare,nsenter,cp} /usr/sbin/{chroot,pivot_root}
  [ "$node" = /usr/bin/node ] || ln -sf "$node" "$root/usr/bin/node"
  cp -r "$(dirname "$(readlink -f "$(command -v npm)")")/.." "$root/usr/lib/npm"
  ln -s /usr/lib/npm/bin/npm-cli.js "$root/usr/bin/npm"
  ln -s /usr/lib/npm/bin/npx-cli.js "$root/usr/bin/npx"
  end node-with-postgres:26 'CMD ["node"]'
}

stack_images() {
  begin
  add /usr/sbin/nginx
  mkdir -p "$root"/var/log/nginx "$root"/var/lib/nginx "$root"/usr/share/nginx
  tar -C / -c etc/nginx/mime.types | tar -C "$root" -x
  ln -s /dev/stdout "$root/var/log/nginx/access.log"
  ln -s /dev/stderr "$root/var/log/nginx/error.log"
  printf '%s\n' 'user nobody nogroup;' 'events {}' 'http { include mime.types; include conf.d/*.conf; }' >"$root/etc/nginx/nginx.conf"
  end nginx:1 'EXPOSE 80' 'CMD ["nginx","-g","daemon off;"]'
  begin
  add /usr/sbin/haproxy
  end haproxy:2 'CMD ["haproxy","-f","/usr/local/etc/haproxy/haproxy.cfg"]'
  begin
  add /usr/sbin/mosquitto /usr/bin/mosquitto_pub /usr/bin/mosquitto_sub
  echo mosquitto:x:1883:1883::/:/bin/sh >>"$root/etc/passwd"
  install -d -o 1883 "$root/mosquitto/data"
  end mosquitto:2 'VOLUME /mosquitto/data' 'EXPOSE 1883' 'CMD ["mosquitto","-c","/mosquitto/config/mosquitto.conf"]'
  begin
  add /usr/bin/prometheus
  install -d -o nobody "$root/prometheus"
  end prometheus:2 'USER nobody' 'VOLUME /prometheus' 'EXPOSE 9090' 'ENTRYPOINT ["prometheus"]'
  begin
  add /usr/bin/prometheus-node-exporter
  end node-exporter:1 'USER nobody' 'EXPOSE 9100' 'ENTRYPOINT ["prometheus-node-exporter"]'
  begin
  local python
  python=$(readlink -f /usr/bin/python3)
  add "$python" $(find /usr/lib/python3*/lib-dynload /usr/lib/python3/dist-packages/psycopg2 -name '*.so')
  ln -sf "$python" "$root/usr/bin/python3"
  ln -sf "$python" "$root/usr/bin/python"
  # Without its own tests, and what only editors and packagers need.
  tar -C / -c --exclude=__pycache__ --exclude=test --exclude=idlelib --exclude=lib2to3 --exclude='config-*' usr/lib/"$(basename "$python")" \
    usr/lib/python3/dist-packages/{psycopg2,redis,packaging,async_timeout} | tar -C "$root" -x
  end python:3 'CMD ["python3"]'
}

down() {
  if [ -e "$RUN/pid" ]; then
    local pid
    pid=$(cat "$RUN/pid")
    kill "$pid" 2>/dev/null || true
    for _ in $(seq 100); do [ -d "/proc/$pid" ] || break; sleep 0.1; done
  fi
  # The engine leaves its folders mounted.
  awk -v a="$DATA/" -v b="$RUN/" 'index($2, a) == 1 || index($2, b) == 1 { print $2 }' /proc/self/mounts | sort -r | xargs -r umount -l
  [ ! -e "/run/netns/$NAMESPACE" ] || ip netns delete "$NAMESPACE"
  rm -rf "$RUN" "$DATA"
}

case ${1:-} in
  up) "$(dirname "$0")/test-packages.sh" check containers && down && engine && images ;;
  stacks) stack_images ;;
  down) down ;;
  *) sed -n 2,8p "$0"; exit 2 ;;
esac
