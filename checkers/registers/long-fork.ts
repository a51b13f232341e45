import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker, Edge, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatValue, nameOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { MalformedOp, malformed } from '../history/malformed.ts';
import { edge, type Operation, operationsOf } from '../history/operations.ts';
import { phrase, type Words } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { type InitialValues, isInitial } from '../transactions/input/initial-values.ts';

/**
 * Finds long forks, which snapshot isolation forbids and parallel snapshot isolation allows (Sovran, Power,
 * Aguilera and Li, Transactional storage for geo-replicated systems, 2011; Jepsen's `long-fork`). Operations:
 * `txn`, `read` or `write`, whose value is an array of `["w", key, value]` or `["r", key, null]`. The
 * completion fills in the values read. Each key is written at most once, and until then reads as null or as
 * its initial value.
 *
 * *long-fork*: one read saw write A but not B, and another saw B but not A, so no order of the writes
 * explains both. A read also must not return a value that was never written (*garbage-read*), that only a
 * failed transaction wrote (*G1a*), or whose write began after the read completed (*future-read*).
 */
export function longFork(initial: InitialValues = {}): Checker {
  requireKnownOptions('longFork', initial, { initial: 0, initialKeys: 0 });
  return {
    name: 'long-fork',
    about: 'long forks: no two reads see two writes in opposite orders',
    looksAt: FUNCTIONS,
    check: (history) => checkLongForks(history, initial),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

/** Jepsen's own test names its transactions `read` and `write`. */
const FUNCTIONS = ['txn', 'read', 'write'];

type Micro = readonly [f: string, key: Key, value: unknown];

/** For a pair of keys: a read that saw only the lesser key's write, and a read that saw only the greater key's. */
interface Views {
  lesser: Operation | undefined;
  greater: Operation | undefined;
  reported: boolean;
}

function checkLongForks(history: History, initial: InitialValues): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, writes: 0, split: 0 };
  const operations = operationsOf(history).filter(({ f }) => FUNCTIONS.includes(f));
  const writes = writesByKey(history, operations);
  const failed = failedWrites(operations);
  const isAbsent = ([, key, value]: Micro) =>
    value === null || value === undefined || isInitial(initial, key, value);
  const views = new Map<string, Views>();
  for (const op of operations) {
    if (op.outcome !== 'ok') continue;
    // Ignore reads of the transaction's own writes, which it sees before any other transaction can.
    const reads = microsOf(history, op.event, op.result).filter(
      ([f, key]) => f === 'r' && writes.get(key) !== op,
    );
    const seen = reads.filter((read) => !isAbsent(read));
    for (const read of seen) checkSource(history, findings, op, read, { writes, failed });
    if (reads.length > 0) counts.reads++;
    if (seen.length === 0 || seen.length === reads.length) continue;
    counts.split++;
    for (const [, has] of seen) {
      for (const read of reads) {
        if (isAbsent(read)) noteView(history, findings, { views, writes, op, has, lacks: read[1] });
      }
    }
  }
  counts.writes = writes.size;
  const vacuous =
    counts.split === 0
      ? ['every read saw all of its keys written or none, so no long fork could be detected']
      : [];
  return findings.verdict('long-fork', { compared: { count: counts.reads, unit: 'read' }, counts, vacuous });
}

function microsOf(history: History, event: number, value: unknown): readonly Micro[] {
  const isMicro = (each: unknown) => Array.isArray(each) && (each[0] === 'r' || each[0] === 'w');
  if (Array.isArray(value) && value.every(isMicro)) return value as readonly Micro[];
  throw malformed(history, event, 'an array of ["r", key, value] and ["w", key, value]');
}

function writesByKey(history: History, operations: readonly Operation[]): Map<Key, Operation> {
  const writes = new Map<Key, Operation>();
  for (const op of operations) {
    if (op.outcome === 'fail') continue;
    for (const [f, key] of microsOf(history, op.begin, op.argument)) {
      if (f !== 'w') continue;
      const other = writes.get(key);
      if (other !== undefined)
        throw new MalformedOp(
          `events ${other.begin} and ${op.begin} (txn): both write key ${formatValue(key)}; each key must be written ` +
            'once, or it is ambiguous which write a read saw',
        );
      writes.set(key, op);
    }
  }
  return writes;
}

/** Failed transactions by the keys that they tried to write. */
function failedWrites(operations: readonly Operation[]): Map<Key, Operation[]> {
  const failed = new Map<Key, Operation[]>();
  for (const op of operations) {
    if (op.outcome !== 'fail' || !Array.isArray(op.argument)) continue;
    for (const micro of op.argument as readonly (Micro | null)[])
      if (micro?.[0] === 'w') failed.set(micro[1], [...(failed.get(micro[1]) ?? []), op]);
  }
  return failed;
}

interface Writers {
  readonly writes: ReadonlyMap<Key, Operation>;
  readonly failed: ReadonlyMap<Key, readonly Operation[]>;
}

/** Reports a read of a value that no write can explain. */
function checkSource(
  history: History,
  findings: Findings,
  reader: Operation,
  [, key, value]: Micro,
  { writes, failed }: Writers,
): void {
  const wroteIt = ({ argument }: Operation) =>
    (argument as readonly (Micro | null)[]).some(
      (micro) => micro?.[0] === 'w' && micro[1] === key && identity(micro[2]) === identity(value),
    );
  const read = () =>
    phrase`${nameOp(history, reader.event, 'transaction')} read ${formatValue(value)} from key ${formatValue(key)}`;
  const writer = writes.get(key);
  if (writer !== undefined && wroteIt(writer)) {
    if (writer.begin < reader.end) return;
    const explain = () =>
      phrase`${read()}, but its writer, ${nameOp(history, writer.event, 'transaction')}, began only after that.`;
    findings.add('future-read', [reader.event, writer.event], explain, key);
    return;
  }
  const aborted = failed.get(key)?.find(wroteIt);
  if (aborted === undefined) {
    const explain = () => phrase`${read()}, but no client wrote that value to that key.`;
    findings.add('garbage-read', [reader.event], explain, key);
    return;
  }
  const explain = () =>
    phrase`${read()}, but its writer, ${nameOp(history, aborted.event, 'transaction')}, failed.`;
  findings.add('G1a', [aborted.event, reader.event], explain, key);
}

interface View {
  readonly views: Map<string, Views>;
  readonly writes: ReadonlyMap<Key, Operation>;
  readonly op: Operation;
  readonly has: Key;
  readonly lacks: Key;
}

function noteView(history: History, findings: Findings, { views, writes, op, has, lacks }: View): void {
  const [one, other] = [JSON.stringify(has), JSON.stringify(lacks)];
  const pair = one < other ? `${one} ${other}` : `${other} ${one}`;
  let both = views.get(pair);
  if (both === undefined)
    views.set(pair, (both = { lesser: undefined, greater: undefined, reported: false }));
  if (one < other) both.lesser ??= op;
  else both.greater ??= op;
  const opposite = one < other ? both.greater : both.lesser;
  if (opposite === undefined || both.reported) return;
  both.reported = true;
  const [a, b] = [formatValue(has), formatValue(lacks)];
  const explain = () =>
    phrase`${nameOp(history, opposite.event, 'transaction')} saw the write to key ${b} but not the write to key ${a}.
      ${nameOp(history, op.event, 'transaction')} saw the write to key ${a} but not the write to key ${b}. No order of the two
      writes explains both reads.`;
  const written = [has, lacks].flatMap((key) => writes.get(key) ?? []);
  const ops = [...written, opposite, op].map(({ event }) => event);
  findings.add('long-fork', ops, explain, undefined, () => ({
    keys: [has, lacks],
    edges: written.length < 2 ? [] : forkEdges(history, written as [Operation, Operation], [op, opposite]),
  }));
}

/** Builds the four edges of a long fork: each read saw one write and missed the other. */
function forkEdges(
  history: History,
  [a, b]: readonly [Operation, Operation],
  [sawA, sawB]: readonly [Operation, Operation],
): Edge<Words>[] {
  const saw = (read: Operation, write: Operation) =>
    edge(
      write,
      read,
      'wr',
      phrase`${nameOp(history, read.event, 'transaction')} saw ${nameOp(history, write.event, 'transaction')}.`,
    );
  const missed = (read: Operation, write: Operation) =>
    edge(
      read,
      write,
      'rw',
      phrase`${nameOp(history, read.event, 'transaction')} did not see ${nameOp(history, write.event, 'transaction')}.`,
    );
  return [saw(sawA, a), missed(sawA, b), saw(sawB, b), missed(sawB, a)];
}
