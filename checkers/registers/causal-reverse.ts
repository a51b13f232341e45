import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { count, describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { malformed } from '../history/malformed.ts';
import { edge, type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';

const FUNCTIONS = ['write', 'read'];

/**
 * Finds causal reverses, which strict serializability forbids and serializability allows (Jepsen's
 * `causal-reverse`). Operations: `write` (value: a unique value to insert) and `read` (completion value: an
 * array of all inserted values, read in one transaction). The key identifies the table.
 *
 * *causal-reverse*: a read contains write B but not write A, although A was acknowledged before B began.
 * *unexpected*: a read contains a value that was never written, or whose write failed.
 */
export function causalReverse(options?: never): Checker {
  requireNoOptions('causalReverse', options);
  return {
    name: 'causal-reverse',
    about: 'no read shows a write without another that had been acknowledged before it began',
    looksAt: FUNCTIONS,
    check: checkCausalReverse,
    online() {
      return new PeriodicChecker(this, 'key');
    },
  };
}

function checkCausalReverse(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, writes: 0 };
  let unseen = 0;
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const writes = ops.filter((op) => op.f === 'write' && op.outcome !== 'fail');
    const reads = ops.filter((op) => op.f === 'read' && op.outcome === 'ok');
    counts.reads += reads.length;
    counts.writes += writes.length;
    const acknowledged = writes.filter((op) => op.outcome === 'ok').sort((a, b) => a.end - b.end);
    const begun = new Map(writes.toReversed().map((op) => [identity(op.argument), op.begin]));
    unseen += countUnseen(acknowledged, reads);
    for (const read of reads) checkRead(history, findings, { read, writes, begun, acknowledged });
  }
  const vacuous = counts.writes < 2 ? ['fewer than two writes succeeded'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  if (unseen > 0)
    vacuous.push(
      `the last read lacks ${count(unseen, 'acknowledged write')}; this checker cannot distinguish a lost write from a stale read, so it reported neither`,
    );
  return findings.verdict('causal-reverse', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
  });
}

/** Counts the writes that were acknowledged before the last read began but are missing from it. */
function countUnseen(acknowledged: readonly Operation[], reads: readonly Operation[]): number {
  const last = reads.at(-1);
  const held = new Set(Array.isArray(last?.result) ? last.result.map(identity) : []);
  return last === undefined
    ? 0
    : acknowledged.filter((op) => op.end < last.begin && !held.has(identity(op.argument))).length;
}

interface Subject {
  readonly read: Operation;
  /** The writes, in invocation order. */
  readonly writes: readonly Operation[];
  /** Invocation index of the first write of each value, by the value's identity. */
  readonly begun: ReadonlyMap<unknown, number>;
  /** The acknowledged writes, in completion order. */
  readonly acknowledged: readonly Operation[];
}

/**
 * Checks one read. It is enough to compare the missing write that completed first with the visible write that
 * began last.
 */
function checkRead(
  history: History,
  findings: Findings,
  { read, writes, begun, acknowledged }: Subject,
): void {
  const value = read.result ?? [];
  if (!Array.isArray(value)) throw malformed(history, read.event, 'an array of what was written');
  const held = new Set(value.map(identity));
  const unknown = value.find((row) => !(begun.get(identity(row))! < read.end));
  if (unknown !== undefined) {
    const explain = () =>
      phrase`${describeOp(history, read.event)} contains ${formatValue(unknown)}, which was never written or whose write failed.`;
    findings.add('unexpected', [read.event], explain, read.key);
  }
  const missed = acknowledged.find((op) => !held.has(identity(op.argument)));
  const seen = writes.findLast((op) => held.has(identity(op.argument)));
  if (missed === undefined || seen === undefined || missed.end > seen.begin) return;
  const explain = () =>
    phrase`${describeOp(history, missed.event)} was acknowledged before ${describeOp(history, seen.event)} began, yet
      ${describeOp(history, read.event)} contains ${formatValue(seen.argument)} but not ${formatValue(missed.argument)}.`;
  const evidence = () => {
    const [early, late, reader] = [missed, seen, read].map(({ event }) => describeOp(history, event));
    const edges = [
      edge(missed, seen, 'realtime', phrase`${early} was acknowledged before ${late} began.`),
      edge(seen, read, 'wr', phrase`${reader} saw ${late}.`),
      edge(read, missed, 'rw', phrase`${reader} did not see ${early}.`),
    ];
    return { edges };
  };
  findings.add('causal-reverse', [missed.event, seen.event, read.event], explain, read.key, evidence);
}
