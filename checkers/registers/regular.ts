import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { groupBy, type Operation, operationsByKey } from '../history/operations.ts';
import { observed, written } from '../history/overwritten.ts';
import { phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { type InitialValues, initialValue } from '../transactions/input/initial-values.ts';
import { isMismatchedCas, latestOtherValue, reportFalseMismatch } from './mismatches.ts';

/**
 * Checks that keyed registers are regular: a read returns the last write that completed before it began, or a
 * concurrent write (Lamport, On interprocess communication, 1986, part II). With several writers, each read
 * may choose its own order of the writes, as long as it respects real time (MWRegWeak of Shao, Pierce and
 * Welch, Multiwriter consistency conditions for shared memory registers, 2011). Unlike linearizability, this
 * lets a later read return an older value while the newer one is still being written.
 *
 * Operations: `write`, `cas` (`[old, new]`; a read and a write), `delete` (a write of null) and `read`
 * (initially null). Values may repeat. *stale-read*: a read returned an overwritten value. *thin-air*: a read
 * returned a value that cannot have been written. *false-mismatch*: a `cas` failed with a mismatch, but could read only `old`.
 */
export function regular(initial: InitialValues = {}): Checker {
  requireKnownOptions('regular', initial, { initial: 0, initialKeys: 0 });
  return {
    name: 'regular',
    about: 'regular registers: each read returns the last complete write or one that overlaps or follows it',
    looksAt: ['read', 'cas'],
    covers: FUNCTIONS,
    check: (history, { isPreliminary }) => checkRegular(history, initial, !isPreliminary),
    online() {
      return new PeriodicChecker(this, 'key');
    },
  };
}

const FUNCTIONS = ['read', 'write', 'cas', 'delete'];

function checkRegular(history: History, initial: InitialValues, checksCas: boolean): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, writes: 0 };
  let sawValue = false;
  for (const [key, ops] of operationsByKey(history, FUNCTIONS)) {
    const writes = ops.filter((op) => op.f !== 'read' && op.outcome !== 'fail');
    const reads = ops.filter((op) => op.f === 'read' && op.outcome === 'ok');
    counts.writes += writes.length;
    counts.reads += reads.length;
    sawValue ||= reads.some((read) => identity(read.result) !== null);
    const observes = (op: Operation) =>
      (op.outcome === 'ok' && observed(op) !== undefined) || isMismatchedCas(history, op);
    checkKey(
      history,
      findings,
      writes,
      checksCas ? ops.filter(observes) : reads,
      identity(initialValue(initial, key)),
    );
  }
  const vacuous = sawValue ? [] : ['no read ever saw a value'];
  return findings.verdict('regular', { compared: { count: counts.reads, unit: 'read' }, counts, vacuous });
}

/**
 * The best candidate for the write that a read returned: the last to complete among the writes of its value
 * that began in time.
 */
interface Source {
  /** Null for the initial value. */
  readonly write: Operation | null;
  readonly begin: number;
  readonly end: number;
}

const INITIAL_SOURCE: Source = { write: null, begin: -1, end: -1 };

/**
 * Checks one register, whose operations are in invocation order. A read is stale if its source was already
 * overwritten.
 */
function checkKey(
  history: History,
  findings: Findings,
  writes: readonly Operation[],
  reads: readonly Operation[],
  initial: unknown,
): void {
  const sources = new Map(
    [...groupBy(writes, (op) => identity(written(op)))].map((group) => latestEnds(group, initial)),
  );
  if (!sources.has(initial)) sources.set(initial, [INITIAL_SOURCE]);
  const complete = writes.filter((op) => op.outcome === 'ok').sort((a, b) => a.end - b.end);
  let done = 0;
  /** Among the writes that completed before the current read began, the last to be invoked. */
  let latest: Operation | undefined;
  let otherValueUntil: ReturnType<typeof latestOtherValue> | undefined;
  for (const read of reads) {
    for (; done < complete.length && complete[done]!.end < read.begin; done++)
      if (latest === undefined || complete[done]!.begin > latest.begin) latest = complete[done];
    if (read.outcome === 'fail') {
      otherValueUntil ??= latestOtherValue(writes, initial);
      const end = otherValueUntil(read);
      if (end === undefined || end < (latest?.begin ?? -1))
        reportFalseMismatch(history, findings, read, latest, 'before it began');
      continue;
    }
    const source = (sources.get(identity(observed(read))) ?? []).findLast(({ begin }) => begin < read.end);
    if (source === undefined) reportThinAir(history, findings, read, writes);
    else if (latest !== undefined && source.end < latest.begin)
      reportStale(history, findings, read, source, latest);
  }
}

/** For each prefix of one value's writes, in invocation order, finds the write that completed last. */
function latestEnds([value, writes]: [unknown, Operation[]], initial: unknown): [unknown, Source[]] {
  const out: Source[] = value === initial ? [INITIAL_SOURCE] : [];
  for (const write of writes) {
    const before = out[out.length - 1];
    const { begin, end } = write;
    out.push(before !== undefined && before.end > end ? { ...before, begin } : { write, begin, end });
  }
  return [value, out];
}

function reportStale(
  history: History,
  findings: Findings,
  read: Operation,
  { write }: Source,
  latest: Operation,
): void {
  const events = [...(write === null ? [] : [write.event]), latest.event, read.event];
  const explain = () => {
    const old = write === null ? 'the initial value' : describeOp(history, write.event);
    const overwritten = phrase`${describeOp(history, latest.event)} overwrote ${old}, and completed before the read began`;
    return phrase`${describeOp(history, read.event)} is stale. ${overwritten}.`;
  };
  findings.add('stale-read', events, explain, read.key);
}

function reportThinAir(
  history: History,
  findings: Findings,
  read: Operation,
  writes: readonly Operation[],
): void {
  const id = identity(observed(read));
  const later = writes.find((op) => identity(written(op)) === id);
  const events = later === undefined ? [read.event] : [later.event, read.event];
  const explain = () => {
    const observation = phrase`${describeOp(history, read.event)} ${read.f === 'cas' ? 'found' : 'returned'} ${formatValue(observed(read))}`;
    return later === undefined
      ? phrase`${observation}, but no write of that value can have succeeded.`
      : phrase`${observation}, but completed before ${describeOp(history, later.event)} began.`;
  };
  findings.add('thin-air', events, explain, read.key);
}
