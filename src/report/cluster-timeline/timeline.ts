import { ELECTION_PREFIX } from '../../../checkers/any-run/node-assertions.ts';
import type { Anomaly, ClusterFacts } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import { printable } from '../../../histories/text/printable.ts';
import { counted } from '../../core/text/counts.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { cut } from '../layout.ts';
import { eventEntries, faultEntries } from './context.ts';
import type { Candidate, TimelineEntry } from './entry.ts';
import { evidenceOf, indeterminateEntries, isStuck, nodeOf } from './evidence.ts';
import { leaderEntries } from './leaders.ts';
import { suspicionOf } from './suspect-nodes.ts';

/** The faults, leaders and evidence of a violation in a cluster. Plain data. */
export interface Timeline {
  /** The entries in order of time. The last one completes the evidence. */
  readonly entries: readonly TimelineEntry[];
  /** For stuck nodes, an excerpt of their output since their last start. */
  readonly logs: Readonly<Record<string, readonly string[]>>;
}

const MAX_ENTRIES = 15;
/** The maximum number of entries that ended before the evidence began. */
const MAX_EARLIER = 6;
/** Faults long after a node got stuck explain nothing, so its timeline is shorter. */
const MAX_ENTRIES_IF_STUCK = 7;
const MAX_GAP_LEADERS = 8;
const MAX_LOGS = 3;
const MAX_TEXT = 300;

/** Builds the timeline of a violation. Returns undefined if it would add nothing to the counterexample and a list of faults. */
export function timelineOf(
  anomaly: Anomaly,
  history: History,
  cluster: ClusterFacts | undefined,
): Timeline | undefined {
  const stuck = isStuck(anomaly);
  const applies =
    anomaly.observations !== undefined || (cluster !== undefined && (cluster.nodes > 1 || stuck));
  if (!applies) return undefined;
  const { entries: evidence, focus, suspects } = evidenceOf(anomaly, history);
  const end = evidence.at(-1)?.time;
  if (end === undefined) return undefined;
  const leaders = cluster === undefined ? [] : leaderEntries(history, cluster, end);
  const isObserved = (election: Candidate) =>
    election.end === undefined &&
    anomaly.subtype?.startsWith(ELECTION_PREFIX) &&
    anomaly.observations?.some(({ node, time }) => node === election.node && time === election.time);
  const context = [
    ...faultEntries(history, suspects, end, cluster?.nodes),
    ...eventEntries(history, end),
    ...(anomaly.observations === undefined ? [] : indeterminateEntries(history, leaders, end)),
  ];
  if (leaders.length + context.length === 0 && !stuck) return undefined;
  const all = [
    ...leaders.filter((entry) => !isObserved(entry)),
    ...evidence.slice(0, -1),
    ...context,
    evidence.at(-1)!,
  ].sort((a, b) => a.time - b.time);
  // A livelock already quotes the lines that its servers repeat.
  const quotesLog = anomaly.kind === 'livelock' && (anomaly.stack ?? []).length > 0;
  const shown = select(all, focus, stuck ? MAX_ENTRIES_IF_STUCK : MAX_ENTRIES);
  return {
    entries: withGaps(all, shown, end),
    logs:
      stuck && !quotesLog
        ? logsOf(
            anomaly.observations?.at(-1)?.node ?? nodeOf(anomaly, history),
            cluster,
            suspicionOf(anomaly, history),
          )
        : {},
  };
}

/** Selects the pinned entries, and then those that are closest to a moment of the focus. */
function select(all: readonly Candidate[], focus: readonly Nanos[], limit: number): Set<Candidate> {
  const begin = Math.min(...focus);
  const distanceOf = ({ time, end = time, firstEnd = end }: Candidate) =>
    Math.min(...focus.map((moment) => Math.max(0, time - moment, moment - firstEnd)));
  const isHealed = (entry: Candidate | undefined) => entry?.isPartition && (entry.end ?? begin) < begin;
  // If partitions healed before the evidence and nothing else happened between them, only the last is shown.
  const closest = all
    .filter((entry, i) => !entry.isPinned && !(isHealed(entry) && isHealed(all[i + 1])))
    .sort((a, b) => distanceOf(a) - distanceOf(b) || b.time - a.time);
  const tooEarly = new Set(closest.filter(({ time, end = time }) => end < begin).slice(MAX_EARLIER));
  const pinned = all.filter(({ isPinned }) => isPinned);
  return new Set([...pinned, ...closest.filter((entry) => !tooEarly.has(entry))].slice(0, limit));
}

/** Replaces each run of omitted entries with their number, so that the timeline does not suggest that nothing happened. */
function withGaps(all: readonly Candidate[], shown: ReadonlySet<Candidate>, last: Nanos): TimelineEntry[] {
  const entryOf = ({ time, end, kind, text }: Candidate): TimelineEntry => ({
    time,
    kind,
    text: cut(printable(text), MAX_TEXT),
    ...(end !== undefined && end <= last && { until: end }),
  });
  const entries: TimelineEntry[] = [];
  let omitted: Candidate[] = [];
  for (const candidate of all) {
    if (!shown.has(candidate)) {
      omitted.push(candidate);
      continue;
    }
    if (omitted.length > 1) entries.push({ time: omitted[0]!.time, kind: 'gap', text: gapText(omitted) });
    else entries.push(...omitted.map(entryOf));
    entries.push(entryOf(candidate));
    omitted = [];
  }
  return entries;
}

function gapText(omitted: readonly Candidate[]): string {
  const leaders = omitted.flatMap(({ node }) => node ?? []);
  const count = counted(omitted.length, 'other event');
  if (leaders.length === 0) return count;
  const names = leaders.length > MAX_GAP_LEADERS ? ['...', ...leaders.slice(-MAX_GAP_LEADERS)] : leaders;
  return printable(`${count}, with ${counted(leaders.length, 'new leader')}: ${names.join(' ')}`);
}

function logsOf(
  stuckNode: string | undefined,
  cluster: ClusterFacts | undefined,
  suspicion: ReadonlyMap<string, number>,
): Timeline['logs'] {
  const logs = Object.entries(cluster?.logs ?? {})
    .filter(([node, lines]) => node === (stuckNode ?? node) && lines.length > 0)
    .sort(([a], [b]) => (suspicion.get(b) ?? 0) - (suspicion.get(a) ?? 0))
    .slice(0, MAX_LOGS);
  return Object.fromEntries(logs.map(([node, lines]) => [printable(node), lines.map(printable)]));
}
