import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import type { Fault } from '../../core/faults/fault.ts';
import type { Happening } from '../../core/world/happening.ts';

/** Extracts trace events from a history: crashes with their stacks, the programs' own traces, and clock changes. */
export function worldEvents(history: History): Happening[] {
  const trace: Happening[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const happening = happeningOf(history, i);
    if (happening !== undefined) trace.push(happening);
  }
  return trace;
}

function happeningOf(history: History, i: number): Happening | undefined {
  const time = history.time[i]!;
  const node = history.node(i);
  const value = history.value(i);
  const f = history.fName(i);
  switch (f) {
    case 'process/crash':
    case 'process/exit': {
      const { at = null, stack, log } = (value ?? {}) as EndValue;
      const error = history.error(i) ?? 'ended';
      return { time, what: 'crashed', node, error, at, stack: stack ?? log ?? [] };
    }
    case 'process/stop':
      return { time, what: 'stopped', node, reason: String(value) };
    case 'node/trace':
      return node === undefined ? undefined : { time, what: 'trace', node, event: value };
    default:
      // Other tools record clock faults too, with values of another shape.
      if (!f.startsWith('clock/') || history.type[i] !== INVOKE || typeof value !== 'object')
        return undefined;
      return { time, what: 'fault', fault: { kind: f, ...value } as Fault, answer: null };
  }
}

/** The value of an event with which a world records the end of a process. */
interface EndValue {
  readonly at?: string | null;
  readonly stack?: readonly string[];
  readonly log?: readonly string[];
}
