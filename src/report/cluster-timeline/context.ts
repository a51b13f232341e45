import { list } from '../../../checkers/history/describe.ts';
import { type FaultSpan, faultsOf, hadEffect } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { MEMBER_JOINED, MEMBER_LEFT } from '../../../histories/member-events.ts';
import { NEMESIS } from '../../../histories/op.ts';
import { findFaultDeclaration } from '../../core/faults/kinds.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { healedAt } from '../decisive-events.ts';
import { describeDamagedFiles, describeFault } from '../fault-table.ts';
import { proofFault } from '../proof.ts';
import type { Candidate } from './entry.ts';

const SLOWDOWNS = ['network/shape', 'disk/slow'];

const EVENT_TEXTS: ReadonlyMap<string, string> = new Map([
  ['process/exit', 'exits'],
  ['process/crash', 'crashes'],
  [MEMBER_LEFT, 'has left the cluster'],
  [MEMBER_JOINED, 'has joined the cluster'],
]);

/** The faults that began by `end` and had an effect. Slowdowns that last for most of the run share one entry. */
export function faultEntries(history: History, suspects: readonly FaultSpan[], end: Nanos): Candidate[] {
  const isVoid = (span: FaultSpan) => span.kind === 'network/cut' && span.end === span.begin;
  const spans = faultsOf(history).spans.filter(
    (span) => span.begin <= end && !isVoid(span) && hadEffect(span, history),
  );
  const healed = Math.min(healedAt(history), history.time[history.length - 1]!);
  const isLasting = (span: FaultSpan) =>
    span.end >= healed || span.end - span.begin > (healed - history.time[0]!) / 2;
  const lasting = spans.filter((span) => SLOWDOWNS.includes(span.kind) && isLasting(span));
  const merged = lasting.length > 1 ? lasting : [];
  const entries = spans
    .filter((span) => !merged.includes(span))
    .map((span) => ({ ...faultEntry(span, history), isPinned: suspects.includes(span) }));
  if (merged.length === 0) return entries;
  const nodes = [...new Set(merged.flatMap(({ node }) => node ?? []))].sort();
  const text = list([
    ...(merged.some(({ kind }) => kind === 'network/shape') ? [labelOf('network/shape')] : []),
    ...(nodes.length > 0 ? [`slow disks on ${nodes.join(' ')}`] : []),
  ]);
  return [
    { time: merged[0]!.begin, end: Math.max(...merged.map((span) => span.end)), kind: 'fault', text },
    ...entries,
  ];
}

function faultEntry(span: FaultSpan, history: History): Candidate {
  const fault = proofFault(span, history);
  const damage = fault.damage === undefined ? '' : `; damaged ${describeDamagedFiles(fault.damage)}`;
  return {
    time: span.begin,
    end:
      findFaultDeclaration(span.kind)?.repair === null ? undefined : (fault.end ?? Number.POSITIVE_INFINITY),
    kind: 'fault',
    text: `${labelOf(span.kind)}: ${describeFault(fault).replace('forever true', 'permanently')}${damage}`,
  };
}

function labelOf(kind: string): string {
  // The cluster may reject the request. A separate event shows that the node has left.
  return kind === 'members/leave' ? 'removal requested' : (findFaultDeclaration(kind)?.label ?? kind);
}

/** The exits and completed membership changes before `end`. */
export function eventEntries(history: History, end: Nanos): Candidate[] {
  const entries: Candidate[] = [];
  for (let i = 0; i < history.length && history.time[i]! < end; i++) {
    const text = history.process[i] === NEMESIS ? EVENT_TEXTS.get(history.fName(i)) : undefined;
    if (text !== undefined)
      entries.push({ time: history.time[i]!, kind: 'event', text: `${history.node(i)} ${text}` });
  }
  return entries;
}
