import timers from 'node:timers';
import timersPromises from 'node:timers/promises';
import { refusing } from './refuse.ts';
import { replaceFunction } from './replace.ts';

const TIMER = refusing({ instead: 'context.setTimer(), or context.sleep() in a client' });

const TIMERS = ['setTimeout', 'setInterval', 'setImmediate'] as const;

/** Forbids all timers that use real time. */
export function guardTimers(): void {
  for (const f of TIMERS) {
    replaceFunction(globalThis, f, f, TIMER);
    replaceFunction(timers, f, f, TIMER);
    replaceFunction(timersPromises, f, `timers/promises.${f}`, TIMER);
  }
  for (const f of ['wait', 'yield']) replaceFunction(timersPromises.scheduler, f, `scheduler.${f}`, TIMER);
  for (const f of ['wait', 'waitAsync']) replaceFunction(Atomics, f, `Atomics.${f}`, TIMER);
  replaceFunction(AbortSignal, 'timeout', 'AbortSignal.timeout', TIMER);
}
