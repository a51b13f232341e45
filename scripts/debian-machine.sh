#!/usr/bin/env bash
# A disk for virtual machines that `ssh-hosts.sh` starts: Debian with its own kernel, systemd and sshd. As root.
#   debian-machine.sh FOLDER [PACKAGE...]    writes kernel, initrd and disk, with these packages besides; no server of theirs starts by itself
# A machine reads its number and the public key of its users, root and admin, from the kernel's command line. Admin may use sudo.
set -euo pipefail
folder=$(realpath -m "$1")
shift
root=$folder/root
packages=(linux-image-cloud-amd64 systemd-sysv udev openssh-server sudo nftables iproute2 procps perl "$@")

"$(dirname "$0")/test-packages.sh" check emulators
mkdir -p "$folder"
trap 'rm -rf --one-file-system "$root"' EXIT
mmdebstrap --quiet --variant=apt --include="${packages[*]}" bookworm "$root"

cat >"$root/usr/local/sbin/join-hosts" <<'END'
#!/bin/sh -e
for word in $(cat /proc/cmdline); do case $word in host.*) eval "${word#host.}" ;; esac; done
hostname "n$number"
echo "127.0.0.1 localhost n$number" >/etc/hosts
ip address add "10.77.0.$number/24" dev eth0
ip link set eth0 up
ip route add default via 10.77.0.254
echo "ssh-ed25519 $key" >/etc/ssh/users
END
chmod +x "$root/usr/local/sbin/join-hosts"
find "$root"/etc/systemd/system/{multi-user,timers}.target.wants -type l ! -name ssh.service -delete
mkdir -p "$root/etc/systemd/system/ssh.service.d"
printf '[Service]\nExecStartPre=/usr/local/sbin/join-hosts\nTimeoutStartSec=infinity\n' >"$root/etc/systemd/system/ssh.service.d/join.conf"
echo 'AuthorizedKeysFile /etc/ssh/users' >"$root/etc/ssh/sshd_config.d/users.conf"
chroot "$root" useradd --create-home admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/admin"
# Data has a small disk of its own, as on the hosts without a kernel.
echo 'tmpfs /var/lib/momus tmpfs size=512m,mode=755 0 0' >"$root/etc/fstab"

cp "$root"/boot/vmlinuz-* "$folder/kernel"
cp "$root"/boot/initrd.img-* "$folder/initrd"
cp "$root/etc/ssh/ssh_host_ed25519_key.pub" "$folder/host-key.pub"
rm -f "$folder/disk"
mke2fs -q -t ext4 -d "$root" "$folder/disk" 3G >/dev/null
