import { execa } from 'execa';
import { UsageError } from '../../core/errors/usage-error.ts';
import { fail, lineOf } from './reach/shell.ts';
import type { RemoteHost } from './remote-host.ts';

/**
 * Installs the packages in `$@`, and prints the services of theirs that it has disabled. The two variables keep systemd and System V from starting any. The output goes
 * to a file, so that dpkg comes to its end though the connection breaks.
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
 * Installs Debian packages on a machine for good, but starts none of the servers that they bring, neither now nor with the machine. Gives the names of those that
 * Debian would have enabled. Throws a `UsageError` where it can't.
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
