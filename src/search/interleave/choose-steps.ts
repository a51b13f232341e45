// Chooses the trials of one scenario, from the calls of its serial runs. Delaying an operation matters only between two of its calls
// that both conflict with the other side: any other delay is equivalent to a serial order, or to another delay.

import { conflicts, kindOf, signatureOf, writesWhatWasRead } from '../../../checkers/serial/conflicts.ts';
import { DISK, type Label, type ObservedCall, THREAD_POOL } from '../../../checkers/serial/outcome.ts';
import { ANYTHING, type CallAccess } from '../../core/protocols/call.ts';
import type { Trial } from '../../core/world/interleaving.ts';
import { MILLISECOND, MINUTE, type Nanos, SECOND } from '../../core/world/nanos.ts';

/** A trial without its scenario. */
export type Step = Pick<Trial, 'kind' | 'order' | 'at' | 'call' | 'delay' | 'start' | 'variant'>;

/** The trials of a scenario that the plan needs, the most promising first, and all others. */
export interface Steps {
  readonly planned: readonly Step[];
  readonly others: readonly Step[];
  /** The number of planned trials that are more promising than a new pair of operations. */
  readonly promising: number;
}

/** Trials up to this rank lie directly between a read and a write, or between two effects. */
const PROMISING_RANK = 1;

/** A lock that lasts longer is not waited for. */
const MAX_LEASE: Nanos = 2 * MINUTE;

/** The calls of one operation or job, and all calls of the run that they are in. */
export interface Side {
  readonly own: readonly ObservedCall[];
  readonly all: readonly ObservedCall[];
}

/** A step with its priority. Lower numbers come first. */
type Ranked = readonly [rank: number, step: Step];

/**
 * Lists the interleavings of two operations. `sides` has the calls of each operation that can run first, and `seen` all calls that each
 * has made in any state.
 */
export function interleavingsOf(
  sides: Readonly<Partial<Record<Label, Side>>>,
  seen: Readonly<Record<Label, readonly CallAccess[]>>,
): Steps {
  const ranked: Ranked[] = [];
  const others: Step[] = [];
  for (const [label, side] of Object.entries(sides)) {
    const [order, other] = label === 'A' ? ['AB', seen.B] : ['BA', seen.A];
    const { own } = side;
    const stepAt = (kind: Step['kind'], i: number): Step => ({ kind, order, ...addressOf(side, i) });
    const windows = windowsOf(own, other);
    const delayable = [...own.keys()].filter((i) => !own[i]!.isSynchronous);
    for (const [rank, i] of windows)
      ranked.push(...delaysBefore(side, i, order).map((step, k): Ranked => [rank + k, step]));
    for (const [i, call] of own.entries()) {
      const isConflicting = other.some((one) => conflicts(call, one));
      // A job is the only place to delay a program whose conflicts are in memory or in synchronous calls.
      if (call.to === THREAD_POOL && windows.every(([, k]) => own[k]!.to === DISK))
        ranked.push([1, stepAt('hold', i)]);
      if (isConflicting && isAutocommit(call)) {
        const hasCheck = /\bselect\b/i.test(call.text) || call.writes.includes(ANYTHING);
        if (hasCheck) ranked.push([1, stepAt('hold-commit', i)]);
        else others.push(stepAt('hold-commit', i));
      }
      const [, lastWindow] = windows.find(([rank, k]) => rank < 1 && k > i) ?? [];
      const delay = (call.lease ?? Number.POSITIVE_INFINITY) * MILLISECOND + SECOND;
      const [step] = lastWindow === undefined ? [] : delaysBefore(side, lastWindow, order);
      if (step !== undefined && delay <= MAX_LEASE) ranked.push([3, { ...step, delay }]);
      if (!call.isSynchronous) others.push(stepAt('hold', i));
    }
    // Calls that do not conflict leave only memory, which any delay exposes.
    if (windows.length === 0 && label === 'A' && delayable.length > 0)
      ranked.push([2, stepAt('hold', delayable.at(-1)!)], [3, stepAt('hold', delayable[0]!)]);
    // Two requests that arrive together also interleave a program whose calls are synchronous.
    const hasSynchronousWindow = windows.some(([, i]) => own[i]!.isSynchronous);
    if (label === 'A')
      ranked.push([delayable.length === 0 || hasSynchronousWindow ? 0 : 3, { kind: 'random', order }]);
    others.push(...own.flatMap(({ to }, i) => (isRemote(to) ? [stepAt('hold-response', i)] : [])));
    for (const variant of [1, 2]) others.push({ kind: 'random', order, variant });
  }
  return stepsOf(ranked, others);
}

/**
 * Lists the trials of one operation. `probe` has the calls of a run with only that operation, and `idle` those of a run without it.
 * `newCalls` are the kinds of the calls that no other scenario fails.
 */
export function disturbancesOf(
  probe: readonly ObservedCall[],
  idle: readonly ObservedCall[],
  newCalls: ReadonlySet<string>,
): Steps {
  const periodic = new Set(idle.map(signatureOf));
  const own = probe.filter((call) => !call.isLate || !periodic.has(signatureOf(call)));
  // Programs commonly take a file that they cannot read for a missing one, so reads of files do not fail.
  const mayFail = (call: ObservedCall) =>
    isRemote(call.to) ? !isCallback(call, probe) : call.effect !== 'none';
  const side = { own: own.filter(mayFail), all: probe };
  const stepAt = (kind: Step['kind'], i: number): Step => ({ kind, order: 'A', ...addressOf(side, i) });
  const ranked: Ranked[] = backgroundRaces(probe, idle);
  const others: Step[] = [];
  const lasting = new Set(side.own.filter((call, i) => isLasting(call, side.own.slice(i + 1))));
  const [first] = lasting;
  const [failed, written] = [new Set<string>(), new Set<string>()];
  for (const [i, call] of side.own.entries()) {
    const signature = kindOf(call);
    // A loop repeats its calls, and only its first two rounds differ.
    const isRepeated = side.own.slice(0, i).filter((earlier) => kindOf(earlier) === signature).length > 1;
    const isBetween = lasting.has(call) && call !== first && !isRepeated;
    const ranks = {
      'failed-call': isBetween
        ? rankAmong(written, call)
        : newCalls.has(signature) && !failed.has(signature)
          ? 4
          : undefined,
      'lost-response': lasting.has(call) && !isRepeated ? 1 : undefined,
      kill: isBetween ? 2 : undefined,
    };
    failed.add(signature);
    for (const [kind, rank] of Object.entries(ranks) as [Step['kind'], number | undefined][]) {
      if ((kind === 'kill' && call.isFromTest) || (kind === 'lost-response' && call.to === DISK)) continue;
      if (rank === undefined) others.push(stepAt(kind, i));
      else ranked.push([rank, stepAt(kind, i)]);
    }
  }
  // A request can starve a pool only if it takes a connection while it holds another.
  const pooled = own.filter(({ to, isShared, isLate }) => isRemote(to) && !isShared && !isLate);
  if (pooled.length > 1) ranked.push([3, { kind: 'burst', order: 'A' }]);
  return stepsOf(ranked, others);
}

/** Delays the operation until a job or a webhook has run, and delays a periodic job while the operation runs. */
function backgroundRaces(probe: readonly ObservedCall[], idle: readonly ObservedCall[]): Ranked[] {
  const request = { own: probe.filter(({ isLate }) => !isLate), all: probe };
  const periodic = new Set(idle.map(signatureOf));
  const late = probe.filter(({ isLate }) => isLate);
  const first = late.find(
    (call) => call.effect !== 'none' && request.own.some((own) => conflicts(own, call)),
  );
  const after = ({ time }: ObservedCall) => (Math.ceil(time / SECOND) + 1) * SECOND;
  const isPeriodic =
    first !== undefined && late.some((call) => periodic.has(signatureOf(call)) && call.time <= first.time);
  const ofRequest = (first === undefined ? [] : windowsOf(request.own, late)).flatMap(([, i]) =>
    delaysBefore(request, i, 'A').map(
      (step): Ranked => [2, { ...step, delay: after(first!), ...(isPeriodic && { start: after(first!) }) }],
    ),
  );
  const round = idle.filter(
    (call, i) => i === idle.findIndex((other) => signatureOf(other) === signatureOf(call)),
  );
  const ofJob = windowsOf(round, request.own).flatMap(([, i]) =>
    delaysBefore({ own: round, all: idle }, i, 'A').map(
      ({ kind, ...step }): Ranked => [
        1,
        {
          ...step,
          kind: 'hold-background',
          start: after(round[i]!),
          ...(kind === 'hold-response' && { delay: 20 * MILLISECOND }),
        },
      ],
    ),
  );
  return [...ofRequest, ...ofJob];
}

/** The calls before which a delay can matter, each with a priority: first the write of data that the same side has read. */
function windowsOf(
  own: readonly ObservedCall[],
  other: readonly CallAccess[],
): (readonly [rank: number, index: number])[] {
  const conflicting = [...own.keys()].filter((i) => other.some((call) => conflicts(own[i]!, call)));
  const updated = new Set<string>();
  const keys = conflicting.slice(1).map((i, k) => `${kindOf(own[conflicting[k]!]!)}\n${kindOf(own[i]!)}`);
  return conflicting
    .slice(1)
    .filter((i, k) => keys.slice(0, k).filter((key) => key === keys[k]).length < roundsOf(own[i]!))
    .map((i) => {
      const call = own[i]!;
      const isUpdate = own
        .slice(0, i)
        .some((read) => writesWhatWasRead(call, read) && other.some((one) => writesWhatWasRead(one, read)));
      return [isUpdate ? rankAmong(updated, call) : call.effect === 'none' ? 2 : 1, i] as const;
    });
}

/** How many equal windows before this call are tried. A loop repeats its calls, but different reads of SQLite also look alike. */
function roundsOf({ to, pattern, effect }: ObservedCall): number {
  return to === DISK && pattern.startsWith('transaction ') && effect === 'none' ? 3 : 1;
}

/** Each table gets one of the best trials before any gets a second, so that bookkeeping does not crowd out the rest. Adds the call to `earlier`. */
function rankAmong(earlier: Set<string>, { to, writes }: CallAccess): number {
  return earlier.size < earlier.add(`${to} ${writes.join()}`).size ? 0 : 0.5;
}

/**
 * On a shared connection, a delayed call also delays the calls of the other side. So the call before it is delayed too. The same stands
 * in for a synchronous call.
 */
function delaysBefore(side: Side, i: number, order: string): Step[] {
  const direct: Step = { kind: 'hold', order, ...addressOf(side, i) };
  const { isShared, isSynchronous, to } = side.own[i - 1]!;
  const earlier: Step = {
    kind: isShared || !isRemote(to) ? 'hold' : 'hold-response',
    order,
    ...addressOf(side, i - 1),
  };
  if (side.own[i]!.isSynchronous) return isSynchronous ? [] : [earlier];
  return side.own[i]!.isShared && !isSynchronous ? [earlier, direct] : [direct];
}

function addressOf({ own, all }: Side, i: number): Pick<Step, 'at' | 'call'> {
  const at = signatureOf(own[i]!);
  return {
    at,
    call: all.slice(0, all.indexOf(own[i]!) + 1).filter((call) => signatureOf(call) === at).length,
  };
}

function isRemote(to: string): boolean {
  return to !== DISK && to !== THREAD_POOL;
}

/** Whether a statement reads and writes by itself, so that it can overlap with another only inside the database. */
function isAutocommit({ to, effect, reads, transaction, isShared }: ObservedCall): boolean {
  return isRemote(to) && !isShared && effect === 'write' && reads.length > 0 && transaction === undefined;
}

/** A write to a file that is later renamed prepares an effect, and is none. */
function isLasting({ effect, to, writes }: ObservedCall, later: readonly ObservedCall[]): boolean {
  const isRenamed = later.some(
    (call) => call.to === DISK && call.writes.length > writes.length && call.writes.includes(writes[0]!),
  );
  return effect === 'write' && !(to === DISK && isRenamed);
}

/** Whether a mock calls back the host that has called it. A mock is not under test, so it is never interrupted. */
function isCallback(call: ObservedCall, all: readonly ObservedCall[]): boolean {
  const first = all.find(({ from }) => from === call.from || from === call.to)!;
  const isOnlyAnswering = all.every(({ from, to }) => from !== call.from || to === call.to);
  return (
    call.from !== call.to &&
    first.from === call.to &&
    isOnlyAnswering &&
    all.some(({ from, to }) => from === call.to && to === call.from)
  );
}

function stepsOf(ranked: readonly Ranked[], others: readonly Step[]): Steps {
  const keys = new Set<string>();
  const isNew = (step: Step) => keys.size < keys.add(JSON.stringify(step)).size;
  const planned = ranked.toSorted(([a], [b]) => a - b).filter(([, step]) => isNew(step));
  return {
    planned: planned.map(([, step]) => step),
    others: others.filter(isNew),
    promising: planned.filter(([rank]) => rank <= PROMISING_RANK).length,
  };
}
