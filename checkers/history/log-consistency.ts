import { GROUPS } from '../../histories/group-events.ts';
import type { History } from '../../histories/history.ts';
import { NEMESIS } from '../../histories/op.ts';
import { destroys, explains, type FaultKind } from '../../src/core/faults/kinds.ts';
import { REPAIRS } from '../../src/core/faults/repair.ts';
import type { Findings } from '../findings.ts';
import { describeOp, formatTime, formatValue } from './describe.ts';
import { nodeOfOperation } from './final-reads.ts';
import { identity } from './identity.ts';
import type { LastLog } from './node-logs.ts';
import { groupBy, type Operation } from './operations.ts';
import { phrase } from './phrase.ts';

/** Whether a nemesis event cannot make a node lose state. */
function isHarmless(f: string): boolean {
  const faults = Object.hasOwn(REPAIRS, f) ? REPAIRS[f as FaultKind]! : [f];
  return (
    /^(network\/|clock\/|(heal|note|promise)$)/.test(f) || faults.some((kind) => explains(kind, 'stalls'))
  );
}

/** Whether a nemesis event ends a process, and has no effect on its later runs. */
function isMomentary(f: string): boolean {
  return f.startsWith('process/') || destroys(f, 'memory');
}

/**
 * Whether a node definitely kept its state between two events: it was not killed, had no disk damage, and was
 * not Byzantine.
 */
export type KeptState = (node: string, from: number, to: number) => boolean;

/**
 * Builds `KeptState` from the nemesis events. An event of an unknown kind may have erased the state of its
 * node, or of all nodes if it names none.
 */
export function keptStateOf(history: History): KeptState {
  const disruptions: { readonly at: number; readonly node: unknown; readonly lasts: boolean }[] = [];
  for (let at = 0; at < history.length; at++) {
    if (history.process[at] !== NEMESIS || history.fName(at) === GROUPS || isHarmless(history.fName(at)))
      continue;
    const named = (history.value(at) as { readonly node?: unknown } | null)?.node;
    disruptions.push({ at, node: named ?? history.node(at), lasts: !isMomentary(history.fName(at)) });
  }
  const concerns = (named: unknown, node: string) =>
    named === undefined || named === node || node.startsWith('process ');
  return (node, from, to) =>
    !disruptions.some(
      (disruption) =>
        concerns(disruption.node, node) && disruption.at <= to && (disruption.lasts || disruption.at >= from),
    );
}

/** Finds the successful `log` operations whose result is not a prefix of their node's last log. */
export function supersededLogs(ops: readonly Operation[], logs: readonly LastLog[]): [Operation, LastLog][] {
  const reads = groupBy(
    ops.filter(({ f, outcome }) => f === 'log' && outcome === 'ok'),
    nodeOfOperation,
  );
  return logs.flatMap((last) =>
    reads
      .get(last.node)!
      .filter((read) => read !== last.read && firstDifference(read, last.read) >= 0)
      .map((read): [Operation, LastLog] => [read, last]),
  );
}

/** The first index at which `later` differs from the log `earlier`, or -1 if it extends it. */
function firstDifference({ result: earlier }: Operation, { result: later }: Operation): number {
  if (!Array.isArray(earlier) || !Array.isArray(later)) return 0;
  return earlier.findIndex((entry, i) => !isSame(entry, later[i]));
}

function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((x, i) => isSame(x, b[i]));
  return identity(a) === identity(b);
}

/** *inconsistent-log*: a node that kept its state returned a log that does not extend an earlier one. */
export function checkLogsGrow(
  findings: Findings,
  superseded: readonly (readonly [Operation, LastLog])[],
  keptState: KeptState,
): void {
  for (const [earlier, { node, read }] of superseded) {
    const [before, after] = [earlier.result, read.result];
    if (!Array.isArray(before) || !Array.isArray(after)) continue;
    if (earlier.end > read.begin || !keptState(node, earlier.begin, read.end)) continue;
    const place = firstDifference(earlier, read);
    const explain = () => {
      const now = place < after.length ? formatValue(after[place]) : 'missing';
      return (
        `Entry ${place + 1} of ${node}'s log was ${formatValue(before[place])} at ${formatTime(earlier.endTime)} and ${now} at ` +
        `${formatTime(read.endTime)}, though ${node} did not restart in between.`
      );
    };
    const entries = [earlier, ...(place < after.length ? [read] : [])].map(({ event }) => ({ event, place }));
    findings.add('inconsistent-log', [earlier.event, read.event], explain, read.key, () => ({ entries }));
  }
}

/** *inconsistent-log*: a node that kept its state omitted an acknowledged operation from its log. */
export function checkLogged(
  history: History,
  findings: Findings,
  { node, read }: LastLog,
  missing: readonly Operation[],
  keptState: KeptState,
): void {
  for (const op of missing) {
    if (op.outcome !== 'ok' || nodeOfOperation(op) !== node || op.end > read.begin) continue;
    if (!keptState(node, op.begin, read.end)) continue;
    const explain = () =>
      phrase`${describeOp(history, op.event)} was acknowledged, but is not in ${node}'s log at ${formatTime(read.endTime)},
        though ${node} did not restart in between.`;
    findings.add('inconsistent-log', [op.event, read.event], explain, read.key, () => ({ entries: [] }));
  }
}
