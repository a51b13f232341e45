#!/usr/bin/env bash
# An emulated arm64 machine with Debian, for the tests of what depends on the processor. As root, on Debian.
#   arm64-machine.sh make FOLDER [PACKAGE...]   writes its kernel and its disk: Node, gcc, Redis, etcd, and these packages besides
#   arm64-machine.sh run FOLDER COMMAND...      starts it, runs the command in a copy of this checkout as it is built, and exits as that does
# It has no network, and keeps nothing from one command to the next. KERNEL=bookworm gives it the kernel of that release. CPU names another of QEMU's processors.
set -euo pipefail
checkout=$(dirname "$(dirname "$(realpath "$0")")")
folder=$(realpath -m "${2:?usage: arm64-machine.sh make|run FOLDER ...}")
release=trixie
packages=(base-files base-passwd bash dash coreutils util-linux mount sed grep mawk findutils diffutils tar gzip hostname procps libc-bin tzdata
  iproute2 nftables kmod busybox-static perl python3 gcc libc6-dev nodejs redis-server etcd-server)

# Packages are only unpacked, so nothing of arm64 runs on this machine: unpack RELEASE FOLDER PACKAGE...
unpack() {
  mmdebstrap --quiet --variant=extract --architectures=arm64 --include="${*:3}" "$1" "$2" \
    "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $1 main"
}

make_machine() {
  local root=$folder/root system=$folder/system first=$folder/first modules
  "$(dirname "$0")/test-packages.sh" check emulators
  mkdir -p "$folder"
  trap 'rm -rf --one-file-system "$folder"/{root,system,first}' EXIT
  unpack "$release" "$root" "${packages[@]}" "$@"
  unpack "${KERNEL:-$release}" "$system" linux-image-cloud-arm64
  cp "$system"/boot/vmlinuz-* "$folder/kernel"
  modules=$(realpath "$(find "$system" -path '*/lib/modules/*' -prune -print -quit)")
  mkdir -p "$root/usr/lib/modules" && mv "$modules" "$root/usr/lib/modules"
  modules=$root/usr/lib/modules/${modules##*/}

  # What the packages' own scripts would have done.
  cp "$root/usr/share/base-passwd/passwd.master" "$root/etc/passwd"
  cp "$root/usr/share/base-passwd/group.master" "$root/etc/group"
  printf '%s: files\n' passwd group hosts services protocols >"$root/etc/nsswitch.conf"
  echo '127.0.0.1 localhost arm64' >"$root/etc/hosts"
  ln -sf mawk "$root/usr/bin/awk"
  ln -sf gcc "$root/usr/bin/cc"
  mkdir -p "$root"/{momus,opt/packages}
  cp "$checkout"/package{,-lock}.json "$root/opt/packages"
  npm ci --prefix "$root/opt/packages" --cpu=arm64 --os=linux --libc=glibc --ignore-scripts --include=dev --no-audit --no-fund --loglevel=error >/dev/null

  cat >"$root/init" <<'END'
#!/bin/bash
export PATH=/usr/local/bin:/usr/bin:/usr/sbin HOME=/root LANG=C.UTF-8 NO_COLOR=1
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t devtmpfs devtmpfs /dev
mount --mkdir -t tmpfs tmpfs /dev/shm
mount --mkdir -t devpts devpts /dev/pts
ln -s /proc/self/fd /dev/fd
for fd in 0:stdin 1:stdout 2:stderr; do ln -s "/proc/self/fd/${fd%:*}" "/dev/${fd#*:}"; done
mount /dev/vdb /momus
mount --mkdir --bind /opt/packages/node_modules /momus/node_modules
stty -onlcr
ldconfig
modprobe --all tun fuse
hostname arm64
ip link set lo up
cd /momus
bash .command </dev/null 2>&1 | cat
echo "${PIPESTATUS[0]}" >.exit-code
sync
busybox poweroff -f
END
  chmod +x "$root/init"

  # The first process loads the drivers of the disks, which are modules in some kernels.
  mkdir -p "$first"/{dev,root}
  cp "$root/usr/bin/busybox" "$first"
  for module in virtio virtio_ring virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci virtio_blk; do
    find "$modules" -name "$module.ko*" -exec xzcat --force {} \; >"$first/$module.ko"
    [ ! -s "$first/$module.ko" ] || echo "/busybox insmod /$module.ko"
  done | cat <(echo '#!/busybox sh') - >"$first/init"
  cat >>"$first/init" <<'END'
/busybox mount -t devtmpfs devtmpfs /dev
/busybox mount -t ext4 /dev/vda /root
exec /busybox switch_root /root /init
END
  chmod +x "$first/init"
  (cd "$first" && find . | cpio --quiet --create --format=newc) >"$folder/initrd"
  depmod --basedir "$root" "${modules##*/}"
  rm -f "$folder/disk"
  mke2fs -q -t ext4 -d "$root" "$folder/disk" 8G >/dev/null
}

run_command() {
  own=$(mktemp -d -p "$folder")
  trap 'rm -rf "$own"' EXIT
  mkdir "$own/copy"
  (cd "$checkout" && node scripts/setup.mjs &&
    { git ls-files -z --cached --others --exclude-standard && printf 'dist\0'; } | tar --create --null --ignore-failed-read --files-from=- 2>/dev/null) |
    tar --extract --directory="$own/copy"
  touch "$own/copy/dist/.built"
  printf '%q ' "$@" >"$own/copy/.command"
  mke2fs -q -t ext4 -d "$own/copy" "$own/disk" 2G >/dev/null
  # One core is several times as fast as two, which halt for each other whenever memory is mapped.
  # Pointers are signed by QEMU's own algorithm, which is far faster than that of the architecture. Apple's processors have no SVE either.
  TMPDIR=$own qemu-system-aarch64 -machine virt -cpu "${CPU:-max,pauth-impdef=on,sve=off,sme=off}" -smp 1 -m 6G \
    -nodefaults -nographic -no-reboot -serial file:/dev/stdout -kernel "$folder/kernel" -initrd "$folder/initrd" \
    -append 'console=ttyAMA0 quiet loglevel=0 panic=-1 mitigations=off' \
    -drive "file=$folder/disk,format=raw,if=virtio,snapshot=on" -drive "file=$own/disk,format=raw,if=virtio,cache=unsafe" | cat
  code=$(debugfs -R 'cat /.exit-code' "$own/disk" 2>/dev/null)
  [ -n "$code" ] || { echo 'the machine stopped before the command had ended' >&2 && exit 1; }
  exit "$code"
}

case $1 in
  make) make_machine "${@:3}" ;;
  run) run_command "${@:3}" ;;
  *) echo 'usage: arm64-machine.sh make|run FOLDER ...' >&2 && exit 2 ;;
esac
