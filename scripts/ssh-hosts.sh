#!/usr/bin/env bash
# Hosts for tests that are reached by ssh, from Debian's packages alone: network namespaces joined by a bridge, each with an sshd, processes, /run and
# /var/lib/momus of its own. The machine's own network, processes and clock are out of their reach: systemctl and perl are stand-ins. As root.
#   ssh-hosts.sh up FOLDER COUNT       makes n1, n2 ... (10.77.0.1, 10.77.0.2 ...); FOLDER/bin gets an `ssh` that reaches them
#   ssh-hosts.sh up FOLDER COUNT DISK  makes them as virtual machines, with kernels, clocks and systemd of their own, from what debian-machine.sh has made
#   ssh-hosts.sh run FOLDER COMMAND    runs a command where Momus is to run: in a namespace of its own beside them
#   ssh-hosts.sh down FOLDER           takes everything away again
set -euo pipefail
STAND_INS=$(realpath "$(dirname "$0")/../test/worlds/remote/stand-ins")
action=$1 folder=$(realpath -m "$2")
shift 2
# Several folders can have hosts at the same time.
name=momus-ssh-$(cksum <<<"$folder" | cut -d' ' -f1)

up() {
  local count=$1 disk=${2:-} i
  "$(dirname "$0")/test-packages.sh" check ssh
  mkdir -p "$folder"
  cp -r "$STAND_INS" "$folder/stand-ins"
  cp -L /usr/bin/perl "$folder/stand-ins/real-perl"
  ssh-keygen -q -t ed25519 -N '' -f "$folder/key"
  ssh-keygen -q -t ed25519 -N '' -f "$folder/host-key"
  cat >"$folder/config" <<END
Host *
  User root
  IdentityFile $folder/key
  IdentitiesOnly yes
  UserKnownHostsFile $folder/known
  StrictHostKeyChecking yes
END
  # An emulated machine takes seconds for each new connection.
  [ -z "$disk" ] || printf '  ControlMaster auto\n  ControlPath %s/%%r-%%h\n  ControlPersist 30\n' "$folder" >>"$folder/config"
  cat >"$folder/sshd" <<END
HostKey $folder/host-key
AuthorizedKeysFile $folder/key.pub
StrictModes no
UsePAM no
PasswordAuthentication no
PermitRootLogin yes
PidFile none
END
  mkdir "$folder/bin"
  printf '#!/bin/sh\nexec nsenter --net=/run/netns/%s -- /usr/bin/ssh -F %q "$@"\n' "$name" "$folder/config" >"$folder/bin/ssh"
  chmod +x "$folder/bin/ssh"
  ip netns add "$name"
  ip -n "$name" link set lo up
  ip -n "$name" link add hosts type bridge
  ip -n "$name" addr add 10.77.0.254/24 dev hosts
  ip -n "$name" link set hosts up
  for i in $(seq "$count"); do
    printf 'Host n%s\n  HostName 10.77.0.%s\n' "$i" "$i" >>"$folder/config"
    echo "10.77.0.$i $(cut -d' ' -f1,2 "${disk:-$folder}/host-key.pub")" >>"$folder/known"
    if [ -z "$disk" ]; then host "$i"; else machine "$i" "$disk"; fi
  done
  for i in $(seq "$count"); do answers "10.77.0.$i"; done
}

# A host can't set the clock: that would be the machine's.
host() {
  local i=$1 host=$name-$1
  ip netns add "$host"
  ip -n "$name" link add "n$i" type veth peer name eth0 netns "$host"
  ip -n "$name" link set "n$i" master hosts up
  ip -n "$host" addr add "10.77.0.$i/24" dev eth0
  ip -n "$host" link set eth0 up
  ip -n "$host" link set lo up
  nsenter --net="/run/netns/$host" -- unshare --mount --uts --pid --fork --kill-child --mount-proc \
    setsid setpriv --bounding-set=-sys_time --inh-caps=-sys_time sh -c '
      hostname "$1"
      mount -t tmpfs tmpfs /run && mkdir -p /run/sshd /var/lib/momus && mount -t tmpfs -o size=512m tmpfs /var/lib/momus
      mkdir /run/stand-ins && mount --bind "$2/stand-ins" /run/stand-ins
      mount --bind "$2/stand-ins/perl" "$(readlink -f /usr/bin/perl)"
      [ ! -e /usr/bin/systemctl ] || mount --bind "$2/stand-ins/systemctl" "$(readlink -f /usr/bin/systemctl)"
      exec /usr/sbin/sshd -D -e -f "$2/sshd"' sh "n$i" "$folder" </dev/null >>"$folder/n$i.log" 2>&1 &
  echo $! >"$folder/n$i.pid"
}

# Emulated, since not every machine can virtualize. What it writes is gone with it.
machine() {
  local i=$1 disk=$2
  ip -n "$name" tuntap add "n$i" mode tap
  ip -n "$name" link set "n$i" master hosts up
  nsenter --net="/run/netns/$name" -- setsid qemu-system-x86_64 -accel tcg -cpu max -m 1G -nodefaults -nographic -serial stdio \
    -kernel "$disk/kernel" -initrd "$disk/initrd" -drive "file=$disk/disk,format=raw,if=virtio,snapshot=on" \
    -nic "tap,ifname=n$i,script=no,downscript=no,model=virtio-net-pci,mac=$(printf 52:54:00:00:00:%02x "$i")" \
    -append "root=/dev/vda rw console=ttyS0 quiet mitigations=off net.ifnames=0 host.number=$i host.key=$(cut -d' ' -f2 "$folder/key.pub")" \
    </dev/null >>"$folder/n$i.log" 2>&1 &
  echo $! >"$folder/n$i.pid"
}

answers() {
  local until=$((SECONDS + 600))
  while [ "$SECONDS" -lt "$until" ] && kill -0 "$(cat "$folder/n${1##*.}.pid")"; do
    ip netns exec "$name" timeout 1 bash -c "exec 3<>/dev/tcp/$1/22" 2>/dev/null && return
    sleep 0.1
  done
  echo "no sshd answers at $1" >&2
  return 1
}

down() {
  local file host
  for file in "$folder"/n*.pid; do [ -e "$file" ] && kill -KILL "$(cat "$file")" 2>/dev/null || true; done
  for host in $(ip netns list | cut -d' ' -f1 | grep -xE "$name(-[0-9]+)?" || true); do ip netns del "$host"; done
  rm -rf "$folder"
}

case $action in
  up) up "$@" ;;
  run) exec ip netns exec "$name" env PATH="$folder/bin:$PATH" "$@" ;;
  down) down ;;
esac
