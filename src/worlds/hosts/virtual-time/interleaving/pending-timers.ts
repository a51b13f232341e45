import type { Process } from '../../../node/process/process.ts';

/** A timer of Node's library. */
interface Timer {
  readonly _idleTimeout: number;
  readonly _idleNext: Timer;
  readonly _repeat: number | null;
}

/** The pending timeouts of a simulated process, each with its length in ms. Intervals are left out. */
export function timersOf({ alive, realm }: Process): Map<object, number> {
  const timers = new Map<object, number>();
  const lists: Record<string, Timer> = alive ? realm.requireBuiltin('internal/timers').timerListMap : {};
  for (const list of Object.values(lists))
    for (let timer = list._idleNext; timer && timer !== list; timer = timer._idleNext)
      if (timer._repeat === null) timers.set(timer, timer._idleTimeout);
  return timers;
}
