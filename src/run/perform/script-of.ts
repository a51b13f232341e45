import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { HEAL } from '../../core/controller/interpreter.ts';
import { type Aim, DEFAULT_TRIGGER_WAIT } from '../../core/faults/aim.ts';
import type { ScriptedFault, ScriptedOperation, WholeScript } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/** A script that repeats the operations and faults of a run, without its final reads. */
export function scriptOf(
  history: History,
  { concurrency, recovery }: Pick<TestSpec, 'concurrency' | 'recovery'>,
): WholeScript {
  const operations: ScriptedOperation[] = [];
  const faults: ScriptedFault[] = [];
  let end = Number.POSITIVE_INFINITY;
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== INVOKE) continue;
    const { time: at, process, f, value, key, node } = history.op(i);
    if (at >= end) break;
    if (history.process[i] === NEMESIS) {
      const completion = history.pair[i]!;
      if (f === HEAL) end = history.time[completion]! + recovery;
      // Omit rejected faults: they had no effect, and a script that contained them would be rejected before it ran.
      else if (completion < 0 || history.error(completion) === undefined)
        faults.push({
          at: armedAt(at, value as Aim | null, faults.at(-1)?.at),
          kind: f,
          ...(value as object),
        } as ScriptedFault);
    } else {
      operations.push({ at, thread: Number(process) % concurrency, f, value, key, node });
    }
  }
  return { operations, faults };
}

/**
 * Returns when to arm a scripted fault. A fault at a site is armed early, so that it still hits the site after small changes
 * to the run. The lead is derived from `within`, which is `DEFAULT_TRIGGER_WAIT` plus twice the lead.
 */
function armedAt(firedAt: Nanos, aim: Aim | null, previous: Nanos = 0): Nanos {
  if (aim?.site === undefined) return firedAt;
  const lead = Math.max(0, Math.floor(((aim.within ?? DEFAULT_TRIGGER_WAIT) - DEFAULT_TRIGGER_WAIT) / 2));
  return Math.min(firedAt, Math.max(previous, firedAt - lead));
}
