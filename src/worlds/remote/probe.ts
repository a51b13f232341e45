import { isIP } from 'node:net';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import type { Remote } from './reach/remote.ts';
import { fail } from './reach/shell.ts';

/** The capabilities that a host may have (tools, privileges, kernel features), each with the faults that need it. */
export const CAPABILITIES = {
  network: 'partitions, lost packets',
  netem: 'late, reordered, duplicated packets',
  reset: 'broken connections',
  service: 'kills, pauses',
  kill: 'kills that can be undone',
  clock: 'clocks that step and drift',
  disk: 'full disks',
} as const;
export type Capability = keyof typeof CAPABILITIES;

/** The program that each capability needs on the host. */
export const TOOLS = {
  network: { binary: 'nft', package: 'nftables' },
  netem: { binary: 'tc', package: 'iproute2' },
  reset: { binary: 'ss', package: 'iproute2' },
  clock: { binary: 'perl', package: 'perl-base' },
  disk: { binary: 'fallocate', package: 'util-linux' },
} as const satisfies Partial<Record<Capability, ServerBinary>>;

/** Returns a command that prints a message and fails if a capability's program is missing. */
function requireTool(capability: keyof typeof TOOLS): string {
  const { binary, package: name } = TOOLS[capability];
  return `{ command -v ${binary} >/dev/null || ! echo "${capability} ${binary} is missing there (Debian: apt install ${name})"; }`;
}

/** A host's address and capabilities. */
export interface Traits {
  /** The IP address at which the other hosts reach it. */
  readonly address: string;
  /** The ssh connection to the host, as the host sees it. Absent for other transports. */
  readonly entrance?: { readonly client: string; readonly port: string } | undefined;
  /** The source address of clients on this machine, as the host sees it. Absent if unknown. */
  readonly client?: string | undefined;
  /** The reason for each missing capability. */
  readonly lacks: Readonly<Partial<Record<Capability, string>>>;
}

/**
 * Probes the network capabilities. Each output line has the name of a capability and why it is missing. It leaves no
 * changes: a table is created and removed, and the qdisc is tested in an empty network namespace.
 */
const NETWORK_PROBE = `
tried() { means=$1; shift; said=$("$@" 2>&1) || echo "$means $(printf %s "$said" | head -n 1)"; }
${requireTool('network')} && tried network nft 'add table inet momus_probe; delete table inet momus_probe'
${requireTool('reset')}
${requireTool('netem')} && { unshare --net tc qdisc add dev lo root netem delay 1ms 2>/dev/null || echo "netem its kernel has no netem (sch_netem)"; }
for device in $(ip -o route show default 2>/dev/null | sed 's/.* dev \\([^ ]*\\).*/\\1/'); do
  tc qdisc show dev "$device" root 2>/dev/null | grep -v ' 0: ' | sed "s/^qdisc \\([^ ]*\\).*/netem $device has a queueing discipline of its own, \\1, which stays/"
done
:`;

/** The inode of the initial PID namespace, which is the same on every Linux (PROC_PID_INIT_INO). */
const INITIAL_PID_NAMESPACE = 0xefff_fffc;

/** Probes the clock and disk capabilities of a machine. The output has the same format as that of `NETWORK_PROBE`. */
const MACHINE_PROBE = `
${requireTool('clock')}
for daemon in chronyd ntpd systemd-timesyncd; do
  ! grep -qsx "$(printf %.15s $daemon)" /proc/[0-9]*/comm || echo "clock $daemon runs there and would set the clock right; stop it first"
done
[ "$(readlink /proc/self/ns/pid)" = 'pid:[${INITIAL_PID_NAMESPACE}]' ] || echo "clock it is a container, and has the clock of the machine below it"
rights=$(sed -n 's/^CapEff:.//p' /proc/self/status)
[ $((0x$rights >> 25 & 1)) = 1 ] || echo "clock it takes the right to set it (CAP_SYS_TIME)"
${requireTool('disk')}
:`;

/**
 * Fails if another host of the run is the same machine, since a fault on either host would hit both. It detects this by
 * looking for the other host's run directory next to its own.
 */
const REJECT_DUPLICATE_MACHINE = `
: >"$here/machine"
name=${'$'}{here##*/}
for other in "${'$'}{here%/*}/${'$'}{name%%-*}"-*/machine; do
  [ "$other" = "$here/machine" ] || ${fail('another host of the test is the same machine; list each machine once')}
done`;

/** Returns the probe script, whose output `traitsIn` parses. */
export function probeScript(remote: Remote): string {
  const { address, whyNoMachine, unfitService, irreversibleKill } = remote;
  return [
    `(${address}) || exit`,
    'set -- $SSH_CONNECTION',
    'echo "$1 $4"',
    // If its network is inaccessible, process faults still work.
    `if said=$( (${remote.inNetwork(NETWORK_PROBE)}) 2>&1); then echo "$said"; else for means in network netem reset; do echo "$means $(echo "$said" | tail -n 1)"; done; fi`,
    ...(unfitService === undefined ? [] : [`(${unfitService}) 2>&1 | sed 's/^/service /'`]),
    ...(irreversibleKill === undefined ? [] : [`(${reversibleKillCheck(remote)}) | sed 's/^/kill /'`]),
    ...(whyNoMachine === undefined ? [MACHINE_PROBE, REJECT_DUPLICATE_MACHINE] : []),
  ].join('\n');
}

/** Returns a script that prints the reason and fails, unless a kill of the host is known to be reversible. */
export function reversibleKillCheck({ irreversibleKill = ':' }: Remote): string {
  return [
    `why=$( (${irreversibleKill}\n) 2>/dev/null) || why='Momus could not verify that a kill can be undone'`,
    '[ -z "$why" ] || { echo "$why"; exit 1; }',
  ].join('\n');
}

/** Parses the output of `probeScript`. */
export function traitsIn(output: string, remote: Remote): Traits {
  const { whyNoMachine } = remote;
  const [address = '', connection = '', ...missing] = output.split('\n').map((line) => line.trim());
  const [client, port] = connection.split(' ');
  const lacks: Partial<Record<string, string>> =
    whyNoMachine === undefined ? {} : { clock: whyNoMachine, disk: whyNoMachine };
  for (const line of missing) {
    const [, capability, why] = /^(\w+) (.+)$/.exec(line) ?? [];
    if (capability !== undefined) lacks[capability] ??= why;
  }
  return {
    address: addressIn(address, remote),
    // Ignore SSH_CONNECTION in a local shell, which may have inherited it from the user's own login.
    entrance: whyNoMachine === undefined && client && port ? { client, port } : undefined,
    lacks,
  };
}

/** Validates the IP address that a host printed, before it is used in firewall rules. */
export function addressIn(output: string, { url }: Remote): string {
  const address = output.trim();
  if (isIP(address) === 0)
    throw new Error(
      `${url} has no IP address${address === '' ? '' : ` but "${address}"`}; specify the address at which other hosts reach it, with ?address=10.0.0.7`,
    );
  return address;
}
