import { any } from '../../generator/choice.ts';
import type { Generator } from '../../generator/generator.ts';
import { timeLimit } from '../../generator/limits.ts';
import { sleep } from '../../generator/pace.ts';
import { phases } from '../../generator/sequence.ts';
import { nemesisMoves, type Script, type ScriptedFault } from '../../spec/script.ts';
import { MILLISECOND, type Nanos } from '../../world/nanos.ts';
import type { OperationCounts } from './operation-counts.ts';

/** How often it is looked whether an operation has come so far. */
const LOOK_EVERY: Nanos = MILLISECOND;

/** How much longer than recorded a call may wait for operations: real time is slower on a busy machine. */
const PATIENCE = 3;

/** The progress of a test at a call of `faults(...)`, by which faults are staged. */
export interface Staged {
  /** Which call it is, from 1 on. */
  readonly call: number;
  readonly operations: OperationCounts;
}

/** The faults that a recorded run injected in this call, each when operations have come as far as they had then. */
export function stagedFaults(
  { faults, until }: Script,
  lasts: Nanos,
  { call, operations }: Staged,
): Generator {
  const due = faults.filter(({ after }) => after?.call === call);
  const injected = inTurn(due, operations);
  // A shrunk run repairs all faults as soon as they have done their harm.
  const all =
    until === undefined
      ? any(injected, sleep(lasts))
      : phases(injected, sleep(Math.max(0, until - (due.at(-1)?.at ?? until))));
  return timeLimit(PATIENCE * lasts, all);
}

/** Injects faults one after another. */
function inTurn(faults: readonly ScriptedFault[], operations: OperationCounts): Generator {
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
      if (since === undefined) return { pending: { until: time + LOOK_EVERY } };
      const at = Math.max(since, began) + after.by;
      if (at > time) return { pending: { until: at } };
      next++;
      const { at: _, ...op } = move;
      return { op };
    },
  };
}
