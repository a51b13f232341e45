import type { History } from '../../histories/history.ts';
import { FAIL, INFO, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { type FaultSpan, type Faults, faultsOf } from '../history/fault-spans.ts';
import { healingOf } from '../history/final-reads.ts';
import { isMemberStep, isStep } from '../sql/steps.ts';
import { setUpNotes } from './setup.ts';

/**
 * Lists in `vacuous` the reasons why a pass may mean little, most important first. Always valid.
 * - No client performed an operation, or some function never succeeded.
 * - Reads succeeded, but all returned null or were empty.
 * - A kind of fault was always rejected, or never overlapped an operation.
 * - Nothing was sent over the cut links, or written to the disks that lost power (if the world reports this).
 * - Keys were changed but not read after healing, so a loss would go unnoticed. This applies only to
 * histories with earlier reads and a `heal` event.
 */
export function vacuity({ hasCheckers = true }: VacuityOptions = {}): Checker {
  return {
    name: 'vacuity',
    about: 'reports why a pass may mean little: no reads, no successes, ineffective faults; always valid',
    covers: [],
    check: (history) => checkVacuity(history, hasCheckers),
  };
}

export interface VacuityOptions {
  /** False if no checker examines the operations, as in a test that uses assertions: then it needs no operations at all. */
  readonly hasCheckers?: boolean;
}

function checkVacuity(history: History, hasCheckers: boolean): Verdict {
  const harm = harmDone(history);
  const faults = faultsOf(history);
  const vacuous = [
    ...unsuccessful(history, hasCheckers),
    ...(hasCheckers ? [...blind(history), ...unfelt(history, faults)] : []),
    ...neverInjected(faults),
    ...hitNothing(history, faults),
    ...(sumOf(harm.lostToCuts) === 0 ? ['nobody sent anything over a link while it was cut'] : []),
    ...(sumOf(harm.changes) === 0 ? ['nothing was written to the disks that lost power'] : []),
    ...(hasCheckers ? unread(history, faults) : []),
  ];
  const notes = [
    ...setUpNotes(history),
    ...failedAtTimes(faults),
    ...(sumOf(harm.changes) > 0 && sumOf(harm.unsynced) === 0 ? ['no power loss found unsynced data'] : []),
  ];
  const counts = { warnings: vacuous.length };
  return {
    checker: 'vacuity',
    valid: true,
    anomalies: [],
    counts,
    vacuous,
    ...(notes.length > 0 && { notes }),
  };
}

function unsuccessful(history: History, needsOperations: boolean): string[] {
  const successes = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    if (!isOperation(history, i)) continue;
    const f = history.fName(i);
    successes.set(f, (successes.get(f) ?? 0) + (succeeded(history, i) ? 1 : 0));
  }
  if (successes.size === 0 && needsOperations) return ['no client performed an operation'];
  return [...successes].flatMap(([f, n]) => (n === 0 ? [`no ${f} ever succeeded`] : []));
}

function blind(history: History): string[] {
  let reads = 0;
  for (let i = 0; i < history.length; i++) {
    if (!isOperation(history, i) || !succeeded(history, i)) continue;
    for (const value of valuesRead(history, i)) {
      if (!isNothing(value)) return [];
      reads++;
    }
  }
  return reads === 0 ? [] : ['no read ever saw a value'];
}

/** The values that the reads in a successful operation returned; event `i` is its completion. */
function valuesRead(history: History, i: number): unknown[] {
  const result = history.value(endOf(history, i));
  if (history.fName(i) === 'txn')
    return microOperations(result).flatMap(([f, , v]) => (isRead(f) ? [v] : []));
  return isRead(history.fName(i)) ? [result] : [];
}

function microOperations(value: unknown): (readonly unknown[])[] {
  return Array.isArray(value) ? value.filter((micro) => Array.isArray(micro)) : [];
}

function isRead(f: unknown): boolean {
  return f === 'read' || f === 'get' || f === 'r';
}

function isNothing(value: unknown): boolean {
  if (value === null || value === undefined || value === '') return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}

function unfelt(history: History, { spans }: Faults): string[] {
  const lastEnd = lastEndUpTo(history);
  const felt = new Map<string, boolean>();
  for (const span of spans) {
    const isFelt = LASTING.has(span.kind)
      ? isBetweenOperations(span, lastEnd)
      : overlapsOperation(span, lastEnd);
    felt.set(span.kind, felt.get(span.kind) === true || isFelt);
  }
  return [...felt].flatMap(([kind, was]) => (was ? [] : [`no operation was under way during any ${kind}`]));
}

/** Faults that destroy state, so that later operations test their effect too. */
const LASTING: ReadonlySet<string> = new Set(['process/kill', 'disk/lose-unsynced']);

function isBetweenOperations(span: FaultSpan, lastEnd: Int32Array): boolean {
  return overlapsOperation(span, lastEnd) || (lastEnd[span.from]! >= 0 && lastEnd.at(-1)! > span.from);
}

/** Kinds of faults that never found a running process. */
function hitNothing(history: History, { spans }: Faults): string[] {
  const hasHit = new Map<string, boolean>();
  for (const { kind, from } of spans) {
    const end = history.pair[from]!;
    hasHit.set(kind, hasHit.get(kind) === true || end < 0 || history.value(end) !== 'was dead');
  }
  // A restart after a power loss begins with a kill, which finds nothing.
  if (hasHit.has('disk/lose-unsynced')) hasHit.delete('process/kill');
  return [...hasHit].flatMap(([kind, has]) => (has ? [] : [`no ${kind} hit a running process`]));
}

function neverInjected({ spans, refused }: Faults): string[] {
  return [...refused]
    .filter(([kind]) => !spans.some((span) => span.kind === kind))
    .map(([kind, error]) => `${kind} never took effect: ${error}`);
}

/** Kinds of faults that took effect, but not each time. */
function failedAtTimes({ spans, refused }: Faults): string[] {
  return [...refused]
    .filter(([kind]) => spans.some((span) => span.kind === kind))
    .map(([kind, error]) => `${kind} did not always take effect: ${error}`);
}

/** The harm done by faults, as their answers and those of their repairs report it. */
function harmDone(history: History) {
  const answers = { lostToCuts: [] as number[], changes: [] as number[], unsynced: [] as number[] };
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.type[i] !== INFO) continue;
    const value = history.value(i);
    if (typeof value !== 'object' || value === null) continue;
    for (const [name, all] of Object.entries(answers)) {
      const count = (value as Readonly<Record<string, unknown>>)[name];
      if (typeof count === 'number') all.push(count);
    }
  }
  return answers;
}

/** The sum; NaN where no fault reported a count, so that no comparison with 0 holds. */
function sumOf(numbers: readonly number[]): number {
  return numbers.length === 0 ? Number.NaN : numbers.reduce((sum, n) => sum + n, 0);
}

/**
 * For each event, the index of the last event at which an operation ends that began up to there; -1 before the first.
 * Operations overlap by the order of events, whatever their times say.
 */
function lastEndUpTo(history: History): Int32Array {
  const out = new Int32Array(history.length);
  let last = -1;
  for (let i = 0; i < history.length; i++) {
    if (isOperation(history, i)) {
      const end = endOf(history, i);
      last = Math.max(last, end < 0 ? history.length : end);
    }
    out[i] = last;
  }
  return out;
}

function overlapsOperation(span: FaultSpan, lastEnd: Int32Array): boolean {
  const until = Math.min(span.to, lastEnd.length - 1);
  return lastEnd[until]! > span.from;
}

function unread(history: History, { spans }: Faults): string[] {
  const { index } = healingOf(history);
  if (index < 0) return [];
  // The healing at a run's end repairs nothing where each fault was repaired before.
  const healed = spans.reduce((last, { to }) => Math.max(last, Math.min(to, index)), -1);
  const changed = new Set<unknown>();
  const read = new Set<unknown>();
  let reads = false;
  for (let i = 0; i < history.length; i++) {
    if (!isOperation(history, i)) continue;
    const failed = history.type[endOf(history, i)] === FAIL;
    for (const [f, object] of accesses(history, i)) {
      if (!isRead(f)) {
        if (!failed) changed.add(object);
        continue;
      }
      reads = true;
      if (i > healed && succeeded(history, i)) read.add(object);
    }
  }
  const missing = [...changed].filter((object) => !read.has(object)).length;
  if (!reads || missing === 0) return [];
  if (missing === changed.size) return ['no read succeeded after the last repair'];
  return [`${missing} of ${changed.size} keys had no successful read after the last repair`];
}

/** Which function the operation that event `i` stands for applies to which key; a transaction applies several. */
function accesses(history: History, i: number): (readonly unknown[])[] {
  const f = history.fName(i);
  // Opening and polling a watch accesses no key.
  if ((f === 'watch' || f === 'poll') && history.key(i) === undefined) return [];
  if (f !== 'txn') return [[f, history.key(i)]];
  // A scan names a range instead of a key, and changes nothing.
  const micros = microOperations(history.value(i)).filter(([micro]) => micro !== 'scan');
  // A select reads many members, so their table counts as one key.
  return micros.map((micro) =>
    isStep(micro) && isMemberStep(micro) ? [micro[0] === 'select' ? 'r' : 'w', 'members'] : micro,
  );
}

/** Whether event `i` stands for an operation: an invocation, or a success or failure whose invocation was not recorded. */
function isOperation({ type, pair, process }: History, i: number): boolean {
  return process[i] !== NEMESIS && (type[i] === INVOKE || (pair[i]! < 0 && type[i] !== INFO));
}

/** The completion of the operation that event `i` stands for, or -1. */
function endOf({ type, pair }: History, i: number): number {
  return type[i] === INVOKE ? pair[i]! : i;
}

/** Whether the operation that event `i` stands for succeeded. */
function succeeded(history: History, i: number): boolean {
  const end = endOf(history, i);
  return end >= 0 && history.type[end] === OK;
}
