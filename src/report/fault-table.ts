import { basename } from 'node:path';
import { formatTime } from '../../checkers/history/describe.ts';
import type { History } from '../../histories/history.ts';
import {
  type Aim,
  type CallFault,
  type CallPlace,
  callPlaceIn,
  describeCall,
  describeCallPlace,
} from '../core/faults/aim.ts';
import type { Grudge, Link, NodeId } from '../core/faults/fault.ts';
import type { FileRanges } from '../core/faults/storage/disk-event.ts';
import { withTimes } from '../core/faults/times.ts';
import { describeAction, parseSite } from '../core/world/sites.ts';
import { cutTable } from './layout.ts';
import type { Proof, ProofFault } from './proof.ts';
import type { Style } from './style.ts';

/** Formats the faults that were active during a counterexample, one per line. Returns '' if there were none. */
export function faultTable(proof: Proof, { paint, width }: Style, indent: string): string {
  const { title, rows } = faultRows(proof);
  return rows.length === 0 ? '' : `${indent}${paint.dim(title)}\n${cutTable(rows, width, indent)}`;
}

/** The time, kind and description of each fault of a counterexample. */
export function faultRows({ faults, moreFaults, faultsTitle }: Proof): {
  readonly title: string;
  readonly rows: readonly (readonly [string, string, string])[];
} {
  const omitted =
    faultsTitle === undefined
      ? `, after ${moreFaults} earlier`
      : `, ${faults.length} of ${faults.length + moreFaults}`;
  const title = `${faultsTitle ?? 'active faults'} (s)${moreFaults === 0 ? '' : omitted}`;
  const rows = faults.map((fault) => {
    const { kind, begin, end } = fault;
    const time = `${seconds(begin)} - ${end === undefined ? 'the end' : seconds(end)}`;
    const damaged = fault.damage === undefined ? '' : `; damaged ${describeDamagedFiles(fault.damage)}`;
    return [time, kind, `${describeFault(fault)}${damaged}`] as const;
  });
  return { title, rows };
}

/** The number of damaged files to name. A power loss can damage thousands. */
const MAX_DAMAGED_FILES = 12;

/** Lists the files that a fault has damaged. */
export function describeDamagedFiles(damage: readonly FileRanges[]): string {
  const more = damage.length - MAX_DAMAGED_FILES;
  return `${damage.slice(0, MAX_DAMAGED_FILES).map(describeDamage).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Describes a damaged file with its first two byte ranges. The history has all ranges. */
function describeDamage({ file, ranges }: FileRanges): string {
  const shown = ranges.slice(0, 2).map(([from, to]) => (to - from === 1 ? from : `${from}-${to - 1}`));
  return ranges.length === 0
    ? basename(file)
    : `${basename(file)} (bytes ${shown.join(', ')}${ranges.length > 2 ? ', …' : ''})`;
}

/** Describes a fault's parameters in a few words. */
export function describeFault({ kind, value, place }: Pick<ProofFault, 'kind' | 'value' | 'place'>): string {
  if (place !== undefined) return describeFaultAtCall(kind, value as Aim, place);
  // Histories from other tools describe a fault with a word or a list.
  if (typeof value !== 'object' || Array.isArray(value))
    return value === undefined ? '' : unquotedJson(value);
  const { site, within: _, ...fault } = (value ?? {}) as Aim;
  if (typeof site === 'string')
    return `${describeFault({ kind, value: fault })} at ${describeAction(parseSite(site))}`;
  const { node, grudge, mode, by, ...rest } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (kind === 'network/reset') return describeLinks((rest.links ?? []) as readonly Link[]);
  if (kind === 'network/cut') return describeGrudge(grudge as Grudge);
  const words = [node, typeof by === 'number' ? signedSeconds(by) : undefined, mode].filter(
    (word) => word !== undefined,
  );
  const parameters = Object.entries(withTimes(kind, rest, spanText)).map(
    ([name, what]) => `${name} ${unquotedJson(what)}`,
  );
  return [...words, parameters.join(', ')].join(' ').trim();
}

const CALL_FAULT_TEXTS: Readonly<Record<CallFault, (call: string) => string>> = {
  'slow-request': (call) => `${call} is delayed`,
  'slow-response': (call) => `the response to ${call} is delayed`,
  'late-request': (call) => `${call} fails with a reset, but arrives late`,
  'lost-response': (call) => `the response to ${call} is lost`,
};

function describeFaultAtCall(kind: string, value: Aim, place: CallPlace): string {
  const { on: _on, nth: _nth, within: _within, optional: _optional, only, ...fault } = value;
  if (only !== undefined) return CALL_FAULT_TEXTS[only](describeCall(place.call));
  return `${describeFault({ kind, value: fault })} ${describeCallPlace(place)}`;
}

/** The call at which the fault with this invocation struck, if any. */
export function callPlaceAt(history: History, invocation: number): CallPlace | undefined {
  const completion = history.pair[invocation]!;
  return completion < 0 ? undefined : callPlaceIn(history.value(completion));
}

function spanText(time: unknown): unknown {
  return typeof time === 'number' ? formatTime(time) : time;
}

/** Formats a value as JSON without quotes. */
function unquotedJson(value: unknown): string {
  return JSON.stringify(value).replaceAll('"', '');
}

/** Formats links as `n1 - n2, n1 - n3`. Connections have no direction, so each pair appears once. */
function describeLinks(links: readonly Link[]): string {
  return [...new Set(links.map((link) => [...link].sort().join(' - ')))].join(', ');
}

/** Formats a clean partition as `n1 n2 | n3 n4 n5`. For any other grudge, lists the directions in which messages are dropped. */
function describeGrudge(grudge: Grudge): string {
  const drops = Object.entries(grudge).filter(([, senders]) => senders.length > 0);
  const parts = componentsOf(grudge);
  if (parts !== undefined) return parts.map((part) => part.join(' ')).join(' | ');
  return drops
    .map(([to, senders]) => `${[...senders].sort().join(' ')} → ${to}`)
    .join(', ')
    .concat(' dropped');
}

/** The components into which a grudge partitions the nodes, or undefined if it is not a clean partition. */
function componentsOf(grudge: Grudge): NodeId[][] | undefined {
  const nodes = [...new Set([...Object.keys(grudge), ...Object.values(grudge).flat()])].sort();
  const drops = (to: NodeId, from: NodeId) => grudge[to]?.includes(from) ?? false;
  const parts: NodeId[][] = [];
  for (const node of nodes) {
    const part = parts.find(([first]) => !drops(first!, node));
    if (part === undefined) parts.push([node]);
    else part.push(node);
  }
  const partOf = (node: NodeId) => parts.findIndex((part) => part.includes(node));
  const clean = nodes.every((a) => nodes.every((b) => a === b || drops(a, b) === (partOf(a) !== partOf(b))));
  return clean ? parts : undefined;
}

function seconds(t: number): string {
  return (t / 1e9).toFixed(3);
}

function signedSeconds(t: number): string {
  return `${t < 0 ? '' : '+'}${seconds(t)} s`;
}
