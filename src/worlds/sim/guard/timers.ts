import timers from 'node:timers';
import timersPromises from 'node:timers/promises';
import { throwingWrapper } from './forbid.ts';
import { replaceFunction } from './replace.ts';

const FORBID_TIMER = throwingWrapper({ instead: 'context.setTimer(), or context.sleep() in a client' });

const TIMERS = ['setTimeout', 'setInterval', 'setImmediate'] as const;

/** Forbids all timers that use real time. */
export function guardTimers(): void {
  for (const f of TIMERS) {
    replaceFunction(globalThis, f, f, FORBID_TIMER);
    replaceFunction(timers, f, f, FORBID_TIMER);
    replaceFunction(timersPromises, f, `timers/promises.${f}`, FORBID_TIMER);
  }
  for (const f of ['wait', 'yield'])
    replaceFunction(timersPromises.scheduler, f, `scheduler.${f}`, FORBID_TIMER);
  for (const f of ['wait', 'waitAsync']) replaceFunction(Atomics, f, `Atomics.${f}`, FORBID_TIMER);
  replaceFunction(AbortSignal, 'timeout', 'AbortSignal.timeout', FORBID_TIMER);
}
