import type { Op } from '../../histories/op.ts';
import type { Aim } from '../../src/core/faults/aim.ts';
import type { Fault } from '../../src/core/faults/fault.ts';
import type { Generator } from '../../src/core/generator/generator.ts';
import type { Nanos } from '../../src/core/world/nanos.ts';

/** Next step of a script: a fault or a repair to inject, or time to let pass. */
export type Move = (Fault & Aim) | { readonly wait: Nanos };

/**
 * A fault schedule written as a `function*`. It yields moves, and each `yield` returns the time at which it
 * resumes.
 */
export type Script = IterableIterator<Move, void, Nanos>;

/**
 * A script as a generator on the nemesis thread. The script is resumed only while that thread is free, so it draws each
 * fault at the moment it happens. `observe` sees every event of the history.
 */
export function scripted(script: Script, observe: (event: Op) => void = () => {}): Generator {
  let wake: Nanos = 0;
  return {
    next({ time, free }) {
      if (!free.includes('nemesis')) return { pending: {} };
      for (;;) {
        if (time < wake) return { pending: { until: wake } };
        const { value: move, done } = script.next(time);
        if (done) return 'done';
        if ('wait' in move) {
          wake = time + move.wait;
        } else {
          const { kind, ...rest } = move;
          return { op: { thread: 'nemesis', f: kind, value: rest } };
        }
      }
    },
    observe,
  };
}
