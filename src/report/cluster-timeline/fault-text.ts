import { formatTime, list } from '../../../checkers/history/describe.ts';
import { type Aim, FAULT_EVENTS, type FaultEvent } from '../../core/faults/aim.ts';
import type { FaultOf, Link, UnsyncedFate } from '../../core/faults/fault.ts';
import { findFaultDeclaration } from '../../core/faults/kinds.ts';
import { counted } from '../../core/text/counts.ts';
import { describeDamagedFiles, describeFault } from '../fault-table.ts';
import type { ProofFault } from '../proof.ts';

const FATES: Readonly<Record<UnsyncedFate, string>> = {
  lost: 'unsynced writes are lost',
  prefix: 'a prefix of the unsynced writes survives',
  torn: 'unsynced writes are torn',
  subset: 'a subset of the unsynced writes survives',
};

/** The phrase for each field of a fault. An empty phrase is omitted. */
const PHRASES: Readonly<Record<string, (value: never, kind: string) => string>> = {
  on: (event: FaultEvent) => `aimed ${FAULT_EVENTS[event]}`,
  nth: () => '',
  within: () => '',
  optional: () => '',
  via: (node: string) => `via ${node}`,
  overlaps: (isSet: boolean) => (isSet ? 'may overlap other changes' : ''),
  staysDown: (isSet: boolean) => (isSet ? 'stays down' : ''),
  keepsRunning: (isSet: boolean) => (isSet ? 'keeps running' : ''),
  once: (isSet: boolean) => (isSet ? 'only once' : ''),
  forever: (isSet: boolean) => (isSet ? 'permanently' : ''),
  fate: (fate: UnsyncedFate) => FATES[fate],
  afterCalls: (calls: number) => `after ${counted(calls, 'more file system call')}`,
  state: (index: number) => `crash state ${index}`,
  probability: (p: number) => `EIO with a probability of ${percent(p)}`,
  share: (p: number, kind) => `in ${percent(p)} of its ${kind === 'disk/eio' ? 'files' : 'messages'}`,
  fsync: (time: number) => `syncs are delayed by ${formatTime(time)}`,
  ppm: (ppm: number) => `${percent(Math.abs(ppm) / 1e6)} too ${ppm < 0 ? 'slow' : 'fast'}`,
  period: (time: number) => `every ${formatTime(time)}`,
  lasts: (time: number) => `for ${formatTime(time)}`,
  how: (how: string) => (how === 'truncate' ? 'truncated file' : `${how} block`),
  file: (file: string) => file && `in ${file}`,
  process: (name: string) => name,
  child: () => 'a child process',
  operation: (name: string) => name,
  version: (version: string) => `to ${version || "this machine's version"}`,
};

const LINK_EFFECTS = {
  latency: 'delay',
  loss: 'packet loss',
  duplicate: 'duplication',
  reorder: 'reordering',
  corrupt: 'corruption',
  bandwidth: 'limited bandwidth',
} as const;

/** Describes simultaneous faults in words, merging link policies with the same effects. `nodes` is the size of the cluster, if it is known. */
export function faultTexts(faults: readonly ProofFault[], nodes: number | undefined): string[] {
  const shapes = faults.filter(
    ({ kind, place, value }) =>
      kind === 'network/shape' && (place === undefined || (value as Aim).only === undefined),
  );
  const linksByEffects = new Map<string, Link[]>();
  for (const { value } of shapes) {
    const { links, policy } = value as FaultOf<'network/shape'>;
    const effects = Object.entries(LINK_EFFECTS).flatMap(([field, text]) =>
      policy[field as keyof typeof LINK_EFFECTS] ? [text] : [],
    );
    const label = effects.length > 0 ? list(effects) : 'link policy';
    linksByEffects.set(label, [...(linksByEffects.get(label) ?? []), ...links]);
  }
  return [
    ...[...linksByEffects].map(([label, links]) => `${label}: ${linksText(links, nodes)}`),
    ...faults.filter((fault) => !shapes.includes(fault)).map(faultText),
  ];
}

function faultText(fault: ProofFault): string {
  const { kind, value, damage } = fault;
  const declared = findFaultDeclaration(kind);
  if (declared === undefined) return `${kind}: ${describeFault(fault)}`;
  if (kind === 'network/shape') return describeFault(fault);
  const fields = Object.entries(value ?? {}).filter(([, field]) => field !== undefined);
  const subject = describeFault({
    ...fault,
    value: Object.fromEntries(fields.filter(([name]) => !(name in PHRASES))),
  });
  // The subject already names the call at which a fault struck.
  const phrases = fields
    .filter(([name]) => name !== 'on' || fault.place === undefined)
    .flatMap(([name, field]) => PHRASES[name]?.(field as never, kind) || []);
  // The cluster may reject the request. A separate event shows that the node has left.
  const label = kind === 'members/leave' ? 'removal requested' : declared.label;
  const details = phrases.length === 0 ? '' : ` (${phrases.join(', ')})`;
  return `${label}: ${subject}${details}${damage === undefined ? '' : `; damaged ${describeDamagedFiles(damage)}`}`;
}

function linksText(links: readonly Link[], nodes: number | undefined): string {
  const keys = new Set(links.map(String));
  const isAll = new Set(links.flat()).size === nodes && keys.size === nodes * (nodes - 1);
  const names = links.map(([from, to]) =>
    keys.has(String([to, from])) ? [from, to].sort().join(' - ') : `${from} → ${to}`,
  );
  return isAll ? 'all links between nodes' : [...new Set(names)].sort().join(', ');
}

function percent(share: number): string {
  return `${Number((share * 100).toPrecision(3))}%`;
}
