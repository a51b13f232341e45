import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { HEAL } from '../../core/controller/interpreter.ts';
import type { ScriptedFault, ScriptedOperation, WholeScript } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';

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
      const done = history.pair[i]!;
      if (f === HEAL) end = history.time[done]! + recovery;
      // Omit rejected faults: they had no effect, and a script that contained them would be rejected before it ran.
      else if (done < 0 || history.error(done) === undefined)
        faults.push({ at, kind: f, ...(value as object) } as ScriptedFault);
    } else {
      operations.push({ at, thread: Number(process) % concurrency, f, value, key, node });
    }
  }
  return { operations, faults };
}
