import type { LinkPolicy } from '../../../core/faults/link.ts';
import { quoted } from '../reach/shell.ts';

/** The other end of a host's link. */
export interface Peer {
  readonly address: string;
  /** The policies for packets that the host receives from the peer and sends to it. */
  readonly receives: LinkPolicy;
  readonly sends: LinkPolicy;
  /** Whether the peer is outside Momus's control, so that this host must apply both policies. */
  readonly isForeign: boolean;
}

/**
 * The priority of Momus's nftables chains. They run before connection tracking, so the host's own firewall sees only
 * the packets that a fault lets through.
 */
const PRIORITY = -300;

/** The handle that identifies Momus's own queueing discipline. */
const HANDLE = '4d6f:';

/** Number of `prio` bands: the first for unshaped traffic, and one for each policy. */
const BANDS = 16;

/** Mean delay of reordered packets. */
const REORDER_DELAY_MS = 5;

/** Whether a policy needs netem. Packet loss alone does not, since a firewall rule implements it. */
export function needsNetem({
  latency,
  duplicate,
  reorder,
  corrupt,
  bandwidth,
}: Partial<LinkPolicy>): boolean {
  const hasDelay = latency !== undefined && latency.base + latency.tail > 0;
  return (
    hasDelay || [duplicate, reorder, corrupt, bandwidth].some((value) => value !== undefined && value > 0)
  );
}

/**
 * Returns the script that replaces a host's rules with the policies of `peers`. `sshConnections` are the ssh connections to
 * exempt. Only Momus's own table and queueing discipline are changed.
 */
export function networkScript(
  table: string,
  peers: readonly Peer[],
  sshConnections: readonly SshConnection[],
): string {
  const receive = peers.flatMap(({ address, receives }) =>
    rulesFor(`${family(address)} saddr ${address}`, receives),
  );
  const send = peers.flatMap(({ address, sends, isForeign }) =>
    isForeign ? rulesFor(`${family(address)} daddr ${address}`, sends) : [],
  );
  const shaped = peers.filter(({ sends }) => needsNetem(sends));
  const exempt = sshConnections.filter(({ other }) => shaped.some(({ address }) => address === other));
  const chain = (name: string, hook: string, rules: readonly string[], direction: 's' | 'd') => [
    `chain ${name} { type filter hook ${hook} priority ${PRIORITY}; policy accept;`,
    ...(rules.length === 0
      ? []
      : sshConnections.map((connection) => `${sshMatch(connection, direction)} accept`)),
    ...rules,
    '}',
  ];
  const ruleset = [
    // Create, delete and redefine the table in one transaction, so there is no moment without rules.
    `table inet ${table}`,
    `delete table inet ${table}`,
    `table inet ${table} {`,
    ...chain('receive', 'prerouting', receive, 's'),
    ...chain('send', 'output', send, 'd'),
    '}',
  ];
  return [
    `nft list table inet ${table} 2>/dev/null`,
    `nft -f - <<'END' || exit`,
    ...(receive.length + send.length === 0 ? ruleset.slice(0, 2) : ruleset),
    'END',
    ...(shaped.length === 0
      ? [UNSHAPE]
      : [UNSHAPE, SHAPE, ...shapeCommands(shaped), ...exempt.map(exemptSshCommand)]),
  ].join('\n');
}

/** Returns the script that removes all rules and delays. It fails if any remain. */
export function undoNetwork(table: string): string {
  return `nft delete table inet ${table}; ${UNSHAPE}; ! nft list table inet ${table} >/dev/null 2>&1 && ! tc qdisc show 2>/dev/null | grep -q "prio ${HANDLE}"`;
}

/** An ssh connection, as seen from one of its endpoints. */
export interface SshConnection {
  readonly other: string;
  readonly port: string;
  /** Whether this host is the ssh server, so that `port` is its own port. Otherwise `port` belongs to the address `other`. */
  readonly isServerSide: boolean;
}

/** Returns the nftables match for an ssh connection's incoming packets (`s`, by source address) or outgoing packets (`d`). */
function sshMatch({ other, port, isServerSide }: SshConnection, direction: 's' | 'd'): string {
  const isDestinationPort = isServerSide === (direction === 's');
  return `${family(other)} ${direction}addr ${other} tcp ${isDestinationPort ? 'dport' : 'sport'} ${port}`;
}

function family(address: string): 'ip' | 'ip6' {
  return address.includes(':') ? 'ip6' : 'ip';
}

function rulesFor(match: string, { cut, loss }: LinkPolicy): string[] {
  const rejected = `${match} meta l4proto tcp counter reject with tcp reset comment "cut"`;
  if (cut !== 'none') return [...(cut === 'reset' ? [rejected] : []), `${match} counter drop comment "cut"`];
  return loss === 0
    ? []
    : [`${match} numgen random mod 1000000 < ${Math.round(loss * 1e6)} counter drop comment "loss"`];
}

/** Sums the packets dropped by cuts or by random loss, from the output of `networkScript`. */
export function packetsLost(output: string, cause: 'cut' | 'loss'): number {
  const counters = output.matchAll(new RegExp(`counter packets (\\d+).* comment "${cause}"`, 'g'));
  return [...counters].reduce((sum, [, count]) => sum + Number(count), 0);
}

/**
 * Removes Momus's queueing disciplines. It lists devices with `tc`, because after `nsenter --net`, `/sys/class/net`
 * still shows the machine's.
 */
const UNSHAPE = `for device in $(tc qdisc show 2>/dev/null | sed -n 's/^qdisc prio ${HANDLE} dev \\([^ ]*\\) .*/\\1/p'); do tc qdisc del dev "$device" root; done; :`;

/**
 * Shell functions for shaping. `tc qdisc add` fails if the host has its own queueing discipline, which is left alone.
 */
const SHAPE = `towards() { ip -o route get "$1" | sed 's/.* dev \\([^ ]*\\).*/\\1/'; }
shape() {
  device=$(towards "$1")
  tc qdisc show dev "$device" | grep -q "prio ${HANDLE}" || tc qdisc add dev "$device" root handle ${HANDLE} prio bands ${BANDS} priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 || exit
  tc qdisc show dev "$device" | grep -q "netem .* parent ${HANDLE}$2 " || tc qdisc add dev "$device" parent "${HANDLE}$2" netem $5 || exit
  tc filter add dev "$device" parent ${HANDLE} protocol "$4" u32 match "$3" dst "$1" flowid "${HANDLE}$2" || exit
}`;

/**
 * Returns the shaping commands. Peers with the same policy share a band, because Linux rejects a second netem qdisc on
 * a device if one of them duplicates packets.
 */
function shapeCommands(peers: readonly Peer[]): string[] {
  const policies = [...new Set(peers.map(({ sends }) => netem(sends)))];
  if (policies.length >= BANDS)
    throw new Error(`links of a host can have at most ${BANDS - 1} delays at once`);
  return peers.map(({ address, sends }) => {
    const band = (policies.indexOf(netem(sends)) + 2).toString(16);
    return `shape ${address} ${band} ${family(address)} ${protocol(address)} ${quoted(netem(sends))}`;
  });
}

/**
 * Returns a filter that routes an ssh connection through the first band, which has no delay. The filter added last
 * takes precedence.
 */
function exemptSshCommand({ other, port, isServerSide }: SshConnection): string {
  const match = `match ${family(other)} dst ${other} match ${family(other)} ${isServerSide ? 'sport' : 'dport'} ${port} 0xffff`;
  return `tc filter add dev "$(towards ${other})" parent ${HANDLE} protocol ${protocol(other)} u32 ${match} flowid ${HANDLE}1 || exit`;
}

function protocol(address: string): 'ip' | 'ipv6' {
  return family(address) === 'ip' ? 'ip' : 'ipv6';
}

function netem({ latency, duplicate, reorder, corrupt, bandwidth }: LinkPolicy): string {
  const ms = (nanos: number) => `${nanos / 1e6}ms`;
  const percent = (share: number) => `${share * 100}%`;
  const hasDelay = latency.base + latency.tail > 0;
  return [
    ...(hasDelay ? [`delay ${ms(latency.base + latency.tail)} ${ms(latency.tail)}`] : []),
    // In netem, `reorder` is the share of packets that skip the delay.
    ...(reorder === 0
      ? []
      : hasDelay
        ? [`reorder ${percent(reorder)}`]
        : [`delay ${REORDER_DELAY_MS}ms reorder ${percent(1 - reorder)}`]),
    ...(duplicate === 0 ? [] : [`duplicate ${percent(duplicate)}`]),
    ...(corrupt === 0 ? [] : [`corrupt ${percent(corrupt)}`]),
    ...(bandwidth === 0 ? [] : [`rate ${bandwidth * 8}bit`]),
  ].join(' ');
}
