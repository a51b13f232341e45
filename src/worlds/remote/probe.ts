import { isIP } from 'node:net';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import type { Remote } from './reach/remote.ts';
import { fail } from './reach/shell.ts';

/** Conditions for faults on a host (tools, rights, parts of the kernel), and the faults that need each. */
export const MEANS = {
  network: 'partitions, lost packets',
  netem: 'late, reordered, duplicated packets',
  reset: 'broken connections',
  service: 'kills, pauses',
  kill: 'kills that can be undone',
  clock: 'clocks that step and drift',
  disk: 'full disks',
} as const;
export type Means = keyof typeof MEANS;

/** The programs that they take on a host. */
export const TOOLS = {
  network: { binary: 'nft', package: 'nftables' },
  netem: { binary: 'tc', package: 'iproute2' },
  reset: { binary: 'ss', package: 'iproute2' },
  clock: { binary: 'perl', package: 'perl-base' },
  disk: { binary: 'fallocate', package: 'util-linux' },
} as const satisfies Partial<Record<Means, ServerBinary>>;

/** A command that says so, and fails, where the program for a means is missing. */
function needs(means: keyof typeof TOOLS): string {
  const { binary, package: name } = TOOLS[means];
  return `{ command -v ${binary} >/dev/null || ! echo "${means} ${binary} is missing there (Debian: apt install ${name})"; }`;
}

/** Address and abilities of a host. */
export interface Traits {
  /** The IP address by which the other hosts know it. */
  readonly address: string;
  /** The ssh connection that leads there, as the host sees it; absent where none does. */
  readonly entrance?: { readonly client: string; readonly port: string } | undefined;
  /** The address from which this machine reaches it, as clients do; absent where that is unknown. */
  readonly client?: string | undefined;
  /** Why there are no such faults. */
  readonly lacks: Readonly<Partial<Record<Means, string>>>;
}

/** Each line of output is the name of a means and what is missing. Nothing is changed that lasts: a table is made and removed again, a qdisc in an empty network. */
const NETWORK = `
tried() { means=$1; shift; said=$("$@" 2>&1) || echo "$means $(printf %s "$said" | head -n 1)"; }
${needs('network')} && tried network nft 'add table inet momus_probe; delete table inet momus_probe'
${needs('reset')}
${needs('netem')} && { unshare --net tc qdisc add dev lo root netem delay 1ms 2>/dev/null || echo "netem its kernel has no netem (sch_netem)"; }
for device in $(ip -o route show default 2>/dev/null | sed 's/.* dev \\([^ ]*\\).*/\\1/'); do
  tc qdisc show dev "$device" root 2>/dev/null | grep -v ' 0: ' | sed "s/^qdisc \\([^ ]*\\).*/netem $device has a queueing discipline of its own, \\1, which stays/"
done
:`;

/** Number of the namespace of processes that are in no container, the same in every Linux (PROC_PID_INIT_INO). */
const FIRST_PID_NAMESPACE = 0xefff_fffc;

const MACHINE = `
${needs('clock')}
for daemon in chronyd ntpd systemd-timesyncd; do
  ! grep -qsx "$(printf %.15s $daemon)" /proc/[0-9]*/comm || echo "clock $daemon runs there and would set the clock right; stop it first"
done
[ "$(readlink /proc/self/ns/pid)" = 'pid:[${FIRST_PID_NAMESPACE}]' ] || echo "clock it is a container, and has the clock of the machine below it"
rights=$(sed -n 's/^CapEff:.//p' /proc/self/status)
[ $((0x$rights >> 25 & 1)) = 1 ] || echo "clock it takes the right to set it (CAP_SYS_TIME)"
${needs('disk')}
:`;

/** Fails where another host of the run, whose folder then lies beside, is the same machine: a fault of one would be one of both. */
const ONLY_HERE = `
: >"$here/machine"
name=${'$'}{here##*/}
for other in "${'$'}{here%/*}/${'$'}{name%%-*}"-*/machine; do
  [ "$other" = "$here/machine" ] || ${fail('another host of the test is the same machine: name it once')}
done`;

/** A script whose output `traitsIn` reads. */
export function probeScript(remote: Remote): string {
  const { address, isMachine, unfitService, irreversibleKill } = remote;
  return [
    `(${address}) || exit`,
    'set -- $SSH_CONNECTION',
    'echo "$1 $4"',
    // Where its network is out of reach, its programs can still be hit.
    `if said=$( (${remote.inNetwork(NETWORK)}) 2>&1); then echo "$said"; else for means in network netem reset; do echo "$means $(echo "$said" | tail -n 1)"; done; fi`,
    ...(unfitService === undefined ? [] : [`(${unfitService}) 2>&1 | sed 's/^/service /'`]),
    ...(irreversibleKill === undefined ? [] : [`(${refuseIrreversibleKill(remote)}) | sed 's/^/kill /'`]),
    ...(isMachine === true ? [MACHINE, ONLY_HERE] : []),
  ].join('\n');
}

/** A script that prints the reason and fails unless a kill of the host is known to be reversible. */
export function refuseIrreversibleKill({ irreversibleKill = ':' }: Remote): string {
  return [
    `why=$( (${irreversibleKill}\n) 2>/dev/null) || why='Momus could not verify that a kill can be undone'`,
    '[ -z "$why" ] || { echo "$why"; exit 1; }',
  ].join('\n');
}

export function traitsIn(printed: string, remote: Remote): Traits {
  const { isMachine } = remote;
  const [address = '', connection = '', ...missing] = printed.split('\n').map((line) => line.trim());
  const [client, port] = connection.split(' ');
  const lacks: Partial<Record<string, string>> =
    isMachine === true ? {} : { clock: isMachine, disk: isMachine };
  for (const line of missing) {
    const [, means, why] = /^(\w+) (.+)$/.exec(line) ?? [];
    if (means !== undefined) lacks[means] ??= why;
  }
  return {
    address: addressIn(address, remote),
    // A shell on this machine may have been reached by ssh, too.
    entrance: isMachine === true && client && port ? { client, port } : undefined,
    lacks,
  };
}

/** The address that a host has printed, for rules of a firewall. */
export function addressIn(printed: string, { url }: Remote): string {
  const address = printed.trim();
  if (isIP(address) === 0)
    throw new Error(
      `${url} has no IP address${address === '' ? '' : ` but "${address}"`}; name the one by which other hosts reach it, with ?address=10.0.0.7`,
    );
  return address;
}
