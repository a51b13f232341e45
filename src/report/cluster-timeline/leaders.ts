import type { ClusterFacts } from '../../../checkers/checker.ts';
import { exactSpansOf, type FaultSpan } from '../../../checkers/history/fault-spans.ts';
import { groupsOf } from '../../../histories/group-events.ts';
import type { History } from '../../../histories/history.ts';
import { NEMESIS } from '../../../histories/op.ts';
import { findFaultDeclaration, killsProcess } from '../../core/faults/kinds.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { healedAt } from '../decisive-events.ts';
import { type Candidate, seconds } from './entry.ts';
import { isStall, struckAt } from './fault-effect.ts';

type Leadership = ClusterFacts['leaders'][number];

/** Polling notices an exit within this time. If the node leads for longer, another of its processes has exited. */
const POLL_LAG = 2 * SECOND;

/** The leaderships that began by `last`. A logged election gives a polled leadership its term and its exact start. */
export function leaderEntries(history: History, cluster: ClusterFacts, last: Nanos): Candidate[] {
  const { leaders, elections = [] } = cluster;
  const endOf = endFinder(history);
  const healed = healedAt(history);
  const groups = groupsOf(history);
  const unpolled = new Set(elections);
  const entries = leaders.map((leadership): Candidate => {
    const { node, begin } = leadership;
    const end = endOf(leadership);
    const election = elections.findLast((other) => other.node === node && other.time <= end);
    const hasTerm =
      election !== undefined &&
      election.time <= begin &&
      begin <= last &&
      endOf({ node, begin: election.time, end: begin }) === begin &&
      unpolled.delete(election);
    // Polling may stop when the faults end.
    const isEndUnknown = begin <= healed && healed < last && end > last;
    const group = groups.find(({ nodes }) => nodes.includes(node));
    const text = `${node} leads${group ? ` ${group.name}` : ''}${hasTerm ? ` in ${election.term}` : ''}${isEndUnknown ? `, at least until ${seconds(healed)}` : ''}`;
    return { time: hasTerm ? election.time : begin, end, kind: 'leader', node, text };
  });
  for (const { node, time, term } of unpolled)
    entries.push({ time, kind: 'leader', node, text: `${node} is elected in ${term}` });
  return entries.filter(({ time }) => time <= last);
}

/** A leadership ends with the kill, power loss, pause or exit that polling noticed only later. */
function endFinder(history: History): (leadership: Leadership) => Nanos {
  const isDelayed = ({ from }: FaultSpan) =>
    history.pair[from]! >= 0 && history.value(history.pair[from]!) === 'soon';
  const stops = exactSpansOf(history).flatMap((span) => {
    const { node, kind, end } = span;
    const time = struckAt(span, history);
    if (findFaultDeclaration(kind)?.process === 'paused')
      return isStall(span, history) ? [] : [{ node, time, noticedBy: end }];
    const isKill = killsProcess(kind) && !isDelayed(span);
    return isKill ? [{ node, time, noticedBy: Number.POSITIVE_INFINITY }] : [];
  });
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && ['process/exit', 'process/crash'].includes(history.fName(i)))
      stops.push({ node: history.node(i), time: history.time[i]!, noticedBy: history.time[i]! + POLL_LAG });
  const endOfRun = history.time[history.length - 1] ?? 0;
  return ({ node, begin, end }) =>
    stops
      .filter((stop) => stop.node === node && stop.time >= begin && (end ?? endOfRun) <= stop.noticedBy)
      .reduce((first, { time }) => Math.min(first, time), end ?? Number.POSITIVE_INFINITY);
}
