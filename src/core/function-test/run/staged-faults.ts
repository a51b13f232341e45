import { any } from '../../generator/choice.ts';
import type { Generator } from '../../generator/generator.ts';
import { timeLimit } from '../../generator/limits.ts';
import { sleep } from '../../generator/pace.ts';
import { phases } from '../../generator/sequence.ts';
import { nemesisMoves, type Script, type ScriptedFault } from '../../spec/script.ts';
import { MILLISECOND, type Nanos } from '../../world/nanos.ts';
import type { OperationCounts } from './operation-counts.ts';

/** How often to check whether the operation that a fault waits for has happened. */
const POLL_INTERVAL: Nanos = MILLISECOND;

/** A replayed call of `faults(...)` may last this many times its recorded duration, since operations are slower on a busy machine. */
const MAX_SLOWDOWN = 3;

/** The progress of a test at a call of `faults(...)`, which determines when scripted faults are due. */
export interface Staged {
  /** The number of the call, counting from 1. */
  readonly call: number;
  readonly operations: OperationCounts;
}

/**
 * Replays the faults that a recorded run injected in this call of `faults(...)`. Each fault waits until the
 * test's operations have progressed as far as they had in the recorded run.
 */
export function stagedFaults(
  { faults, until }: Script,
  lasts: Nanos,
  { call, operations }: Staged,
): Generator {
  const due = faults.filter(({ after }) => after?.call === call);
  const injected = inSequence(due, operations);
  // With `until` (in a shrunk run), end early, so that the faults are repaired as soon as they have done their damage.
  const all =
    until === undefined
      ? any(injected, sleep(lasts))
      : phases(injected, sleep(Math.max(0, until - (due.at(-1)?.at ?? until))));
  return timeLimit(MAX_SLOWDOWN * lasts, all);
}

/** Injects faults one after another. */
function inSequence(faults: readonly ScriptedFault[], operations: OperationCounts): Generator {
  const moves = nemesisMoves(faults);
  let next = 0;
  let began: Nanos | undefined;
  return {
    next({ time, free }) {
      began ??= time;
      const move = moves[next];
      if (move === undefined) return 'done';
      if (!free.includes('nemesis')) return { pending: {} };
      const { host, ...after } = faults[next]!.after!;
      const since = host === undefined ? began : operations.timeOf({ host, ...after });
      if (since === undefined) return { pending: { until: time + POLL_INTERVAL } };
      const at = Math.max(since, began) + after.by;
      if (at > time) return { pending: { until: at } };
      next++;
      const { at: _, ...op } = move;
      return { op };
    },
  };
}
