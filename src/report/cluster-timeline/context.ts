import { exactSpansOf, type FaultSpan, hadEffect } from '../../../checkers/history/fault-spans.ts';
import { groupsOf } from '../../../histories/group-events.ts';
import type { History } from '../../../histories/history.ts';
import {
  PROCEDURE_STEP,
  type ProcedureStep,
  VERSION_CHANGED,
  type VersionChange,
} from '../../../histories/maintenance-events.ts';
import { MEMBER_JOINED, MEMBER_LEFT, MEMBER_RETIRED } from '../../../histories/member-events.ts';
import { NEMESIS } from '../../../histories/op.ts';
import { findFaultDeclaration, killsProcess } from '../../core/faults/kinds.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { proofFault } from '../proof.ts';
import { type Candidate, seconds } from './entry.ts';
import { isStall, struckAt } from './fault-effect.ts';
import { faultTexts } from './fault-text.ts';

const EVENT_TEXTS: ReadonlyMap<string, string> = new Map([
  ['process/exit', 'exits'],
  ['process/crash', 'crashes'],
  [MEMBER_LEFT, 'has left the cluster'],
  [MEMBER_RETIRED, 'is not asked to leave or join again'],
  [MEMBER_JOINED, 'has joined the cluster'],
]);

/** The faults that began by `end` and had an effect. Slowdowns that begin together share one entry. */
export function faultEntries(
  history: History,
  suspects: readonly FaultSpan[],
  end: Nanos,
  nodes: number | undefined,
): Candidate[] {
  const isVoid = (span: FaultSpan) =>
    (span.kind === 'network/cut' && span.end === span.begin) || history.value(span.to) === 'was under way';
  const spans = exactSpansOf(history).filter(
    (span) => struckAt(span, history) <= end && !isVoid(span) && hadEffect(span, history),
  );
  const groups = new Map<unknown, FaultSpan[]>();
  for (const span of spans) {
    const key = findFaultDeclaration(span.kind)?.isSlowdown ? span.begin : span;
    groups.set(key, [...(groups.get(key) ?? []), span]);
  }
  const entries = [...groups.values()].map((group): Candidate => {
    const first = group[0]!;
    const time = Math.min(...group.map((span) => struckAt(span, history)));
    const disks = group.length > 1 ? group.filter(({ kind }) => kind === 'disk/slow') : [];
    const faults = group.filter((span) => !disks.includes(span)).map((span) => proofFault(span, history));
    const texts = faultTexts(faults, nodes);
    if (disks.length > 0)
      texts.push(`slow disk: ${[...new Set(disks.map(({ node }) => node))].sort().join(' ')}`);
    // A removal is retried even after the next join is requested. Separate events show when each completes.
    const isInstant = first.kind === 'members/leave' || findFaultDeclaration(first.kind)?.repair === null;
    const ends = group.map((span) => proofFault(span, history).end ?? Number.POSITIVE_INFINITY);
    const [firstEnd, lastEnd] = [Math.min(...ends), Math.max(...ends)];
    const isRestart = killsProcess(first.kind) && lastEnd === time;
    if (isStall(first, history)) texts[0] = `one thread ${texts[0]}`;
    if (isRestart) texts[0] = texts[0]!.replace(':', ', restarted at once:');
    const partly = firstEnd < lastEnd && firstEnd <= end ? ` (some only until ${seconds(firstEnd)})` : '';
    return {
      time,
      end: isInstant || isRestart ? undefined : lastEnd,
      ...(partly && { firstEnd }),
      kind: 'fault',
      text: withGroupNames(texts.join('; '), history) + partly,
      isPartition: first.kind === 'network/cut',
      isPinned: group.some((span) => suspects.includes(span)),
    };
  });
  // Repeating a fault that is still in effect adds nothing.
  return entries.filter(
    ({ text, end, isPinned }, i) =>
      isPinned || end === undefined || text !== entries[i - 1]?.text || end !== entries[i - 1]!.end,
  );
}

/** Shortens each sorted list of a whole group's nodes to `shard1 (all)`. */
function withGroupNames(text: string, history: History): string {
  return groupsOf(history)
    .filter(({ nodes }) => nodes.length > 1)
    .reduce((short, { name, nodes }) => short.replaceAll(nodes.toSorted().join(' '), `${name} (all)`), text);
}

function eventText(history: History, index: number): string | undefined {
  const [f, value] = [history.fName(index), history.value(index)];
  if (f === VERSION_CHANGED) return `starts in the version ${(value as VersionChange).version}`;
  if (f !== PROCEDURE_STEP) return EVENT_TEXTS.get(f);
  const { operation, step } = value as ProcedureStep;
  return `begins a step of ${operation}: ${step}`;
}

/** The exits, changes of version, steps of procedures and completed membership changes before `end`. */
export function eventEntries(history: History, end: Nanos): Candidate[] {
  const entries: Candidate[] = [];
  for (let i = 0; i < history.length && history.time[i]! < end; i++) {
    const text = history.process[i] === NEMESIS ? eventText(history, i) : undefined;
    if (text !== undefined)
      entries.push({ time: history.time[i]!, kind: 'event', text: `${history.node(i)} ${text}` });
  }
  return entries;
}
