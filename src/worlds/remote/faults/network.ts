import type { LinkPolicy } from '../../../core/faults/link.ts';
import { quoted } from '../reach/shell.ts';

/** Everything on the other end of links to a host. */
export interface Peer {
  readonly address: string;
  /** Treatment of packets that it sends to the host, and that the host sends to it. */
  readonly receives: LinkPolicy;
  readonly sends: LinkPolicy;
  /** Whether only this host can treat both, because nobody may change anything on the other. */
  readonly isForeign: boolean;
}

/** Priority before connection tracking, so that a host's own firewall sees only what a fault lets through. */
const PRIORITY = -300;

/** Handle of Momus's own queueing discipline, by which it is known again. */
const HANDLE = '4d6f:';

/** Bands of `prio`: one for each policy, and the first for all else. */
const BANDS = 16;

/** Mean time for which reordered packets are held back, ms. */
const HELD_BACK = 5;

/** Fields of a policy that need netem; packets are lost by a rule of the firewall. */
export function needsNetem({
  latency,
  duplicate,
  reorder,
  corrupt,
  bandwidth,
}: Partial<LinkPolicy>): boolean {
  const isLate = latency !== undefined && latency.base + latency.tail > 0;
  return isLate || [duplicate, reorder, corrupt, bandwidth].some((value) => value !== undefined && value > 0);
}

/**
 * The script that has a host treat packets so, in the place of what it did before. `ways`: ssh connections, on any host, that must go on. Nothing but a table and a queueing discipline
 * of Momus's own is touched.
 */
export function networkScript(table: string, peers: readonly Peer[], ways: readonly Way[]): string {
  const receive = peers.flatMap(({ address, receives }) =>
    rulesFor(`${family(address)} saddr ${address}`, receives),
  );
  const send = peers.flatMap(({ address, sends, isForeign }) =>
    isForeign ? rulesFor(`${family(address)} daddr ${address}`, sends) : [],
  );
  const late = peers.filter(({ sends }) => needsNetem(sends));
  const spared = ways.filter(({ other }) => late.some(({ address }) => address === other));
  const chain = (name: string, hook: string, rules: readonly string[], end: 's' | 'd') => [
    `chain ${name} { type filter hook ${hook} priority ${PRIORITY}; policy accept;`,
    ...(rules.length === 0 ? [] : ways.map((way) => `${wayRule(way, end)} accept`)),
    ...rules,
    '}',
  ];
  const ruleset = [
    // Three steps in one transaction, so there is no moment without rules.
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
    ...(late.length === 0 ? [UNSHAPE] : [UNSHAPE, SHAPE, ...shapeLines(late), ...spared.map(spareLine)]),
  ].join('\n');
}

/** Undoes all of it; fails where rules or delays stay. */
export function undoNetwork(table: string): string {
  return `nft delete table inet ${table}; ${UNSHAPE}; ! nft list table inet ${table} >/dev/null 2>&1 && ! tc qdisc show 2>/dev/null | grep -q "prio ${HANDLE}"`;
}

/** An ssh connection from the side of a host that it passes. */
export interface Way {
  readonly other: string;
  readonly port: string;
  /** Whether the port is that of the host itself, and not of the other one. */
  readonly isOwn: boolean;
}

function wayRule({ other, port, isOwn }: Way, end: 's' | 'd'): string {
  const isHere = isOwn === (end === 's');
  return `${family(other)} ${end}addr ${other} tcp ${isHere ? 'dport' : 'sport'} ${port}`;
}

function family(address: string): 'ip' | 'ip6' {
  return address.includes(':') ? 'ip6' : 'ip';
}

function rulesFor(packets: string, { cut, loss }: LinkPolicy): string[] {
  const rejected = `${packets} meta l4proto tcp counter reject with tcp reset comment "cut"`;
  if (cut !== 'none')
    return [...(cut === 'reset' ? [rejected] : []), `${packets} counter drop comment "cut"`];
  return loss === 0
    ? []
    : [`${packets} numgen random mod 1000000 < ${Math.round(loss * 1e6)} counter drop comment "loss"`];
}

/** Packets that cuts, or lossy links, have taken, from what the script above printed. */
export function packetsLost(printed: string, to: 'cut' | 'loss'): number {
  const counters = printed.matchAll(new RegExp(`counter packets (\\d+).* comment "${to}"`, 'g'));
  return [...counters].reduce((sum, [, count]) => sum + Number(count), 0);
}

/** Asks `tc` for the devices: after `nsenter --net`, `/sys/class/net` still lists those of the machine. */
const UNSHAPE = `for device in $(tc qdisc show 2>/dev/null | sed -n 's/^qdisc prio ${HANDLE} dev \\([^ ]*\\) .*/\\1/p'); do tc qdisc del dev "$device" root; done; :`;

/** Functions of a shell. `add` fails where the host has a discipline of its own, which stays. */
const SHAPE = `towards() { ip -o route get "$1" | sed 's/.* dev \\([^ ]*\\).*/\\1/'; }
shape() {
  device=$(towards "$1")
  tc qdisc show dev "$device" | grep -q "prio ${HANDLE}" || tc qdisc add dev "$device" root handle ${HANDLE} prio bands ${BANDS} priomap 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 || exit
  tc qdisc show dev "$device" | grep -q "netem .* parent ${HANDLE}$2 " || tc qdisc add dev "$device" parent "${HANDLE}$2" netem $5 || exit
  tc filter add dev "$device" parent ${HANDLE} protocol "$4" u32 match "$3" dst "$1" flowid "${HANDLE}$2" || exit
}`;

/** Peers with the same policy share a band: Linux bears no other netem on a device beside one that duplicates. */
function shapeLines(peers: readonly Peer[]): string[] {
  const policies = [...new Set(peers.map(({ sends }) => netem(sends)))];
  if (policies.length >= BANDS)
    throw new Error(`links of a host can have at most ${BANDS - 1} delays at once`);
  return peers.map(({ address, sends }) => {
    const band = (policies.indexOf(netem(sends)) + 2).toString(16);
    return `shape ${address} ${band} ${family(address)} ${protocol(address)} ${quoted(netem(sends))}`;
  });
}

/** Leads an ssh connection through the first band, which is never late. The last filter that is added is asked first. */
function spareLine({ other, port, isOwn }: Way): string {
  const match = `match ${family(other)} dst ${other} match ${family(other)} ${isOwn ? 'sport' : 'dport'} ${port} 0xffff`;
  return `tc filter add dev "$(towards ${other})" parent ${HANDLE} protocol ${protocol(other)} u32 ${match} flowid ${HANDLE}1 || exit`;
}

function protocol(address: string): 'ip' | 'ipv6' {
  return family(address) === 'ip' ? 'ip' : 'ipv6';
}

function netem({ latency, duplicate, reorder, corrupt, bandwidth }: LinkPolicy): string {
  const ms = (nanos: number) => `${nanos / 1e6}ms`;
  const percent = (share: number) => `${share * 100}%`;
  const isLate = latency.base + latency.tail > 0;
  return [
    ...(isLate ? [`delay ${ms(latency.base + latency.tail)} ${ms(latency.tail)}`] : []),
    // What is not held back goes at once.
    ...(reorder === 0
      ? []
      : isLate
        ? [`reorder ${percent(reorder)}`]
        : [`delay ${HELD_BACK}ms reorder ${percent(1 - reorder)}`]),
    ...(duplicate === 0 ? [] : [`duplicate ${percent(duplicate)}`]),
    ...(corrupt === 0 ? [] : [`corrupt ${percent(corrupt)}`]),
    ...(bandwidth === 0 ? [] : [`rate ${bandwidth * 8}bit`]),
  ].join(' ');
}
