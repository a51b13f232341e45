import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import { ANOMALIES } from '../../../checkers/glossary/anomalies.ts';
import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import { own } from '../../core/world/own.ts';
import { type Edge, type Finding, type Loss, MESSAGE } from '../browser/format/header.ts';
import { timelineOf } from '../cluster-timeline/timeline.ts';
import { sanitizeName } from '../layout.ts';
import { lostWriteOf } from '../lost-write.ts';
import { relevantFaults } from '../relevant-faults.ts';
import { explainedBy } from '../trail/followed-write.ts';
import { crashesFirst, eventOf } from '../violation-time.ts';
import { linkedMessage } from './linked-message.ts';
import { type LogGrowth, loggedOf } from './logged.ts';
import type { Names } from './names.ts';
import type { Operations } from './operations.ts';
import { partsIn } from './stored-message.ts';

/** The maximum number of violations per checker that a page shows. Further violations tend to be alike. */
const MAX_PER_CHECKER = 20;

/**
 * Converts the violations for the page, in the same order as in the terminal.
 *
 * @param clientsRunOnNodes Whether an operation's node is the host that its client ran on, as in function tests, and not the
 *   server that it contacted. Messages then name a client by its host instead of its process number.
 * @param logGrowth When each node's log grew. It gives the times of the log entries that a counterexample cites.
 */
export function findingsOf(
  verdicts: readonly Verdict[],
  history: History,
  operations: Operations,
  nodes: Names,
  clientsRunOnNodes: boolean,
  logGrowth: LogGrowth,
  trail?: DataTrail,
): Finding[] {
  const hasTrail = explainedBy(trail, verdicts, history);
  return verdicts.toSorted(crashesFirst).flatMap(({ checker, anomalies, cluster }) =>
    anomalies.slice(0, MAX_PER_CHECKER).map((anomaly) => ({
      ...findingOf(checker, anomaly, history, operations, nodes, clientsRunOnNodes, logGrowth),
      timeline: timelineOf(anomaly, history, cluster),
      hasTrail: hasTrail(anomaly),
    })),
  );
}

function findingOf(
  checker: string,
  anomaly: Anomaly,
  history: History,
  { ofEvent }: Operations,
  nodes: Names,
  clientsRunOnNodes: boolean,
  logGrowth: LogGrowth,
): Finding {
  const { kind, key, keys, message, parts, stack = [], edges = [], witnesses = [], entries } = anomaly;
  const named = namedOperations(anomaly, history, ofEvent);
  const ops = named.map(({ op }) => op);
  const toPageEdge = ({ from, to, kind: why, text }: NonNullable<Anomaly['edges']>[number]): Edge => ({
    from: ofEvent[from]!,
    to: ofEvent[to]!,
    kind: why,
    text,
  });
  const logged = entries === undefined ? [] : loggedOf(entries, named, history, nodes, logGrowth);
  // If log entries have their own times, the time at which the log was read is irrelevant.
  const logReads = logged.some(({ time }) => time !== null) ? logged.map(({ op }) => op) : [];
  // Only a violated `always` invariant has `lastHeldAt`, the last time at which it was known to hold.
  const { since: lastHeldAt, loss: dataLossSentence, values } = anomaly;
  const isInvariant = lastHeldAt !== undefined;
  // The event of a crash, a failed assertion or a failed invariant. Undefined if only operations show the violation.
  const violationEvent = eventOf(anomaly, history);
  // The event that gives the violation its node and time. An invariant's events end with the one at which it failed.
  const locatingEvent = violationEvent ?? (isInvariant ? anomaly.ops.at(-1) : anomaly.ops[0]);
  // A violation that only operations show has no single node and time, so its `event` is null.
  const isShownOnlyByOperations = ops.length > 0 && !isInvariant && violationEvent === undefined;
  const observed = anomaly.observations?.at(-1);
  const { spans, title } = relevantFaults(anomaly, history, exactSpansOf(history));
  const node = locatingEvent === undefined ? undefined : history.node(locatingEvent);
  return {
    checker: sanitizeName(checker),
    kind: sanitizeName(kind),
    meaning: own<string>(ANOMALIES, kind) ?? '',
    [MESSAGE]: linkedMessage(
      [
        ...(dataLossSentence === undefined ? [] : [`${dataLossSentence} `]),
        ...(parts ?? partsIn(message, named, history)),
      ],
      (event) => (ops.includes(ofEvent[event]!) ? ofEvent[event] : undefined),
      clientsRunOnNodes,
    ),
    ops,
    names: named.map(({ name }) => name),
    witnesses: [...new Set([...witnesses.map((event) => ofEvent[event]!), ...logReads])].filter((op) =>
      ops.includes(op),
    ),
    keys: (keys ?? (key === undefined ? [] : [key])).map(String),
    edges: edges.map(toPageEdge).filter(({ from, to }) => ops.includes(from) && ops.includes(to)),
    logged,
    stack,
    ...(isInvariant && { since: lastHeldAt }),
    ...(values && { values }),
    loss: lossOf(anomaly, history),
    ...(title !== undefined && {
      suspects: { title, faults: spans.map((span) => exactSpansOf(history).indexOf(span)) },
    }),
    event: observed
      ? { node: nodes.number(observed.node), time: observed.time }
      : isShownOnlyByOperations || locatingEvent === undefined
        ? null
        : { node: node === undefined ? -1 : nodes.number(node), time: history.time[locatingEvent]! },
  };
}

function lossOf(anomaly: Anomaly, history: History): Loss | undefined {
  const lost = lostWriteOf(anomaly, history);
  if (!lost?.isCertain || lost.operation === undefined) return undefined;
  const { value, operation, seen = 0, missed } = lost;
  return { value, after: Math.min(Math.max(operation.end, seen), missed), before: missed };
}

/** An operation of a counterexample: its number in the page, one of its events, and its name (for a transaction). */
interface NamedOperation {
  readonly op: number;
  readonly event: number;
  readonly name: string;
}

/** The distinct operations of a counterexample, in order of invocation. */
function namedOperations(
  { ops, edges = [] }: Anomaly,
  history: History,
  ofEvent: Int32Array,
): NamedOperation[] {
  const events = [...ops, ...edges.flatMap(({ from, to }) => [from, to])];
  const byOp = new Map<number, number>();
  for (const event of events)
    if (history.process[event] !== NEMESIS && !byOp.has(ofEvent[event]!)) byOp.set(ofEvent[event]!, event);
  return [...byOp]
    .sort(([a], [b]) => a - b)
    .map(([op, event]) => ({ op, event, name: nameOf(event, history) }));
}

/** Names a transaction after the number of the event that completed it: `T51`. Other operations get ''. */
function nameOf(event: number, history: History): string {
  if (history.fName(event) !== 'txn') return '';
  const isInvocation = history.type[event] === INVOKE && history.pair[event]! >= 0;
  return `T${history.number(isInvocation ? history.pair[event]! : event)}`;
}
