// Orders the calls of a trial by when they took effect, and selects those that explain the finding.

import { conflicts } from '../conflicts.ts';
import { DISK, isInterrupted, type ObservedCall, type TrialOutcome } from '../outcome.ts';
import type { Actor, CallDetails } from './trial-report.ts';

const MAX_KEY_CALLS = 14;

/** If no calls conflict, this many calls around the disturbance are shown. */
const MAX_NEARBY_CALLS = 6;

/** A call that takes this long while another side holds a lock has waited for that lock, in ns. */
const MIN_WAIT = 200e6;

/** One call of a trial. A delayed call is a single step. */
export interface Step extends ObservedCall, CallDetails {
  readonly actor: Actor;
  /** See `bypassesTransaction`. */
  readonly isOutsideTransaction?: boolean;
  /** Set for a delayed call that has kept its place ahead of the other side's calls on a shared connection. */
  readonly isAhead?: boolean | undefined;
  /** For a delayed call: the length of the delay in ns, and the other sides that made calls meanwhile. */
  readonly delay?: { readonly length: number; readonly meanwhile: readonly Actor[] } | undefined;
}

export function stepsOf({ calls, mode }: TrialOutcome, details: readonly CallDetails[]): Step[] {
  const [held, released] = ['held', 'released'].map((name) =>
    calls.findIndex(({ disturbance }) => disturbance === name),
  ) as [number, number];
  const actorOf = ({ by, isLate }: ObservedCall): Actor =>
    by ?? (mode === 'background' || mode === 'interruption' || isLate ? 'bg' : '?');
  const plain: Step[] = calls.map((call, i) => ({
    // Release 0.5.0 recorded no accesses.
    ...{ reads: [], writes: [], locks: [], pattern: call.text, source: [] },
    ...(call as Partial<ObservedCall> as ObservedCall & object),
    ...details[i],
    actor: actorOf(call),
  }));
  // In a burst, the transaction may be that of another copy.
  const steps = plain.map(
    (step): Step => ({ ...step, isOutsideTransaction: mode !== 'burst' && bypassesTransaction(step, plain) }),
  );
  if (released < 0) return steps;
  const call = steps[held]!;
  const meanwhile = [...new Set(steps.slice(held + 1, released).map(({ actor }) => actor))];
  const length = steps[released]!.time - call.time;
  const delayed = {
    ...call,
    isAhead: call.heldAt === undefined && call.isShared && steps[released - 1]!.isShared,
    delay: { length, meanwhile: meanwhile.filter((actor) => actor !== call.actor) },
  };
  const isEarly = call.heldAt !== undefined || delayed.isAhead;
  return steps.flatMap((step, i) =>
    i !== held && i !== released ? step : i === (isEarly ? held : released) ? delayed : [],
  );
}

export function isOtherSide(a: Step, b: Step): boolean {
  return a !== b && (a.actor !== b.actor || a.actor === '?');
}

/** Whether a step only begins or ends a transaction. */
export function isBoundary({ transaction, text }: Step): boolean {
  return (
    transaction !== undefined &&
    transaction !== 'inside' &&
    /^(begin|start|commit|end|rollback|multi|exec|discard)\b[^;]*$/i.test(text)
  );
}

/** Whether a step has changed data, or would have if it had not been interrupted. */
export function isWrite(step: Step): boolean {
  return (
    step.effect !== 'none' &&
    !isBoundary(step) &&
    (step.result?.error === undefined || step.disturbance !== undefined)
  );
}

/** The steps of the transaction to which a step belongs, or just that step. */
export function transactionOf(step: Step, steps: readonly Step[]): Step[] {
  if (step.transaction === undefined) return [step];
  const own = steps.filter(
    (other) => other.actor === step.actor && other.to === step.to && other.transaction,
  );
  const isEnd = ({ transaction }: Step) => transaction === 'commit' || transaction === 'rollback';
  const i = own.indexOf(step);
  const end = own.findIndex((other, j) => j >= i && isEnd(other));
  return own.slice(own.findLastIndex((other, j) => j < i && isEnd(other)) + 1, end < 0 ? undefined : end + 1);
}

/** Whether a request has made this call while its own transaction on that server was open, but not as a part of it. */
function bypassesTransaction(step: Step, steps: readonly Step[]): boolean {
  if (step.transaction !== undefined || step.to === DISK || step.actor === 'bg' || step.actor === '?')
    return false;
  const isOwn = ({ actor, to, transaction }: Step) =>
    actor === step.actor && to === step.to && transaction !== undefined;
  const i = steps.indexOf(step);
  const [before, after] = [steps.slice(0, i).findLast(isOwn), steps.slice(i).find(isOwn)];
  return (
    (before?.transaction === 'begin' || before?.transaction === 'inside') &&
    after !== undefined &&
    after.transaction !== 'begin'
  );
}

/** The step of another side whose lock has blocked this step. */
export function blockerOf(step: Step, steps: readonly Step[]): Step | undefined {
  const delay = step.delay?.length ?? 0;
  if (step.duration === undefined || step.duration - delay < MIN_WAIT) return undefined;
  const sent = step.time + (step.heldAt === undefined ? delay : 0);
  const holdsLock = (other: Step) => {
    const last = transactionOf(other, steps).at(-1)!;
    const end = last.time + Math.max(last.delay?.length ?? 0, last.duration ?? 0);
    const isLocking = other.effect !== 'none' || other.locks.length > 0;
    return isLocking && other.time < sent && end > sent + MIN_WAIT / 2;
  };
  return steps.find((other) => isOtherSide(step, other) && conflicts(step, other) && holdsLock(other));
}

/** The steps that conflict with another side or have a lasting effect, with their transactions, the disturbance and the errors. */
export function keyStepsOf(
  steps: readonly Step[],
  outcome: TrialOutcome,
  isDamaged: (step: Step) => boolean,
  matters: (step: Step) => boolean = () => true,
): Set<Step> {
  const disturbed = steps.findIndex(({ disturbance }) => disturbance !== undefined);
  const nearest = (some: readonly Step[], count: number) =>
    some
      .toSorted((a, b) => Math.abs(steps.indexOf(a) - disturbed) - Math.abs(steps.indexOf(b) - disturbed))
      .slice(0, count);
  const statements = steps.filter((step) => !isBoundary(step));
  const writers = statements.filter(({ writes, locks }) => writes.length + locks.length > 0);
  const isConflicting = (step: Step) =>
    (writers.includes(step) ? statements : writers).some(
      (other) => isOtherSide(step, other) && conflicts(step, other),
    );
  const relevant = statements.filter(isInterrupted(outcome) ? isWrite : isConflicting).filter(matters);
  const preferred = relevant.length > MAX_KEY_CALLS ? relevant.filter(isDamaged) : [];
  const chosen =
    relevant.length === 0
      ? nearest(
          steps.filter(({ isLate }) => !isLate),
          // Release 0.5.0 recorded no accesses, so any call may conflict.
          outcome.mode === undefined ? MAX_KEY_CALLS : MAX_NEARBY_CALLS,
        )
      : nearest(preferred.length > 1 ? preferred : relevant, MAX_KEY_CALLS);
  const errors = nearest(
    steps.filter(({ result }) => result?.error !== undefined),
    2,
  );
  const key = [...chosen, ...errors, ...steps.filter(({ disturbance }) => disturbance !== undefined)];
  return new Set(key.flatMap((step) => [step, ...transactionOf(step, steps).filter(isBoundary)]));
}
