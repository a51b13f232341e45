import { execa } from 'execa';
import { UsageError } from '../../core/errors/usage-error.ts';
import { fail, lineOf } from './reach/shell.ts';
import type { RemoteHost } from './remote-host.ts';

/**
 * Installs the packages in `$@`, and prints the services that it has disabled. SYSTEMD_OFFLINE and RUNLEVEL keep
 * systemd and System V from starting them. Output goes to a file, so that dpkg finishes even if the connection breaks.
 */
const INSTALL = String.raw`
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
export PATH LC_ALL=C DEBIAN_FRONTEND=noninteractive
command -v apt-get >/dev/null || ${fail('there is no apt-get')} >&2
[ "$(id -u)" = 0 ] || ${fail('it needs root, or a user with passwordless sudo')} >&2
installed() { dpkg-query --show --showformat='${'$'}{db:Status-Status} ${'$'}{binary:Package}\n' | sed -n 's/^installed //p'; }
get() { SYSTEMD_OFFLINE=1 RUNLEVEL=1 apt-get -o DPkg::Lock::Timeout=300 "$@" >"$log" 2>&1 </dev/null; }
wanted() { get install -y --no-install-recommends --no-remove "$@"; }
log=$(mktemp) before=$(installed) disabled=
wanted "$@" || { get update; wanted "$@"; }
code=$?
for package in $(installed | grep -vxF "$before"); do
  for unit in $(dpkg --listfiles "$package" | sed -nE 's,^(/usr)?/lib/systemd/system/([^/@]+\.(service|socket))$,\2,p'); do
    [ "$(systemctl is-enabled "$unit")" = enabled ] && systemctl disable "$unit" && disabled="$disabled $unit"
  done
done >/dev/null 2>&1
systemctl daemon-reload 2>/dev/null
said=$(tail -n 3 "$log")
rm "$log"
[ "$code" = 0 ] && echo $disabled || echo "$said" >&2
exit "$code"`;

/**
 * Permanently installs Debian packages on a machine, without starting or enabling their services. Returns the services
 * that Debian would have enabled. Throws a `UsageError` on failure.
 */
export async function installOn({ remote }: RemoteHost, packages: readonly string[]): Promise<string[]> {
  const [program, ...args] = remote.shell(`set -- ${lineOf(packages)}${INSTALL}`);
  const { failed, stdout, stderr } = await execa(program, args, { stdin: 'ignore', reject: false });
  if (failed)
    throw new UsageError([
      `${remote.url}: ${packages.join(', ')} could not be installed`,
      ...stderr.split('\n'),
    ]);
  return stdout.split(/\s+/).filter(Boolean);
}
