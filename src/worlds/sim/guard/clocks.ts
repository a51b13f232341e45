import { THREAD } from '../../../core/determinism/thread-state.ts';
import { type Advice, forbidInSimulation, throwingWrapper } from './forbid.ts';
import { replaceClass, replaceFunction, replaceGetter } from './replace.ts';

const CLOCK_ADVICE: Advice = { instead: 'context.wallClock() or context.monotonic()' };

const CLOCKS: readonly (readonly [name: string, owner: object, functions: readonly string[]])[] = [
  ['Date', Date, ['now']],
  ['performance', performance, ['now', 'mark', 'measure', 'toJSON', 'eventLoopUtilization']],
  ['process', process, ['hrtime', 'uptime']],
];

/** Forbids all functions that read a real clock. */
export function guardClocks(): void {
  for (const [name, owner, functions] of CLOCKS)
    for (const f of functions) replaceFunction(owner, f, `${name}.${f}`, throwingWrapper(CLOCK_ADVICE));
  replaceGetter(performance, 'timeOrigin', 'performance.timeOrigin', throwingWrapper(CLOCK_ADVICE));
  guardDate();
  guardFormats();
  guardTemporal();
}

function guardDate(): void {
  const { prototype } = Date;
  const construct = (target: object, args: unknown[], newTarget: unknown): object => {
    if (args.length === 0 && THREAD.watch !== null) forbidInSimulation('new Date()', CLOCK_ADVICE, construct);
    return Reflect.construct(target as DateConstructor, args, newTarget as DateConstructor);
  };
  const apply = (target: object): string => {
    if (THREAD.watch !== null) forbidInSimulation('Date()', CLOCK_ADVICE, apply);
    return (target as DateConstructor)();
  };
  replaceClass(globalThis, 'Date', { construct, apply });
  Object.defineProperty(prototype, 'constructor', { value: Date, writable: true, configurable: true });
}

/** Forbids formatting without a date argument, which formats the current time. */
function guardFormats(): void {
  const forbidWithoutDate = throwingWrapper({ ...CLOCK_ADVICE, when: ([date]) => date === undefined });
  for (const f of ['format', 'formatToParts'])
    replaceFunction(Intl.DateTimeFormat.prototype, f, `Intl.DateTimeFormat.${f}`, forbidWithoutDate);
}

/** Forbids `Temporal.Now`, on engines that have it. */
function guardTemporal(): void {
  const { Temporal } = globalThis as { readonly Temporal?: { readonly Now: object } };
  if (Temporal === undefined) return;
  for (const f of Object.getOwnPropertyNames(Temporal.Now))
    if (f !== 'timeZoneId')
      replaceFunction(Temporal.Now, f, `Temporal.Now.${f}`, throwingWrapper(CLOCK_ADVICE));
}
