import type { Binding } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';

/** `internalBinding('timers')`: timers in virtual time. */
export function timers({ loop, clock }: Owner, real: Binding): Binding {
  return withOverrides(real, {
    immediateInfo: loop.immediateInfo,
    // The property's name depends on the Node version.
    timerInfo: loop.timerInfo,
    timeoutInfo: loop.timerInfo,
    setupTimers: loop.setTimerCallbacks.bind(loop),
    getLibuvNow: () => clock.loopTime(),
    scheduleTimer: (ms: number) => loop.schedule(ms),
    toggleTimerRef: (keepsAlive: boolean) => loop.refTimers(keepsAlive),
    toggleImmediateRef() {},
  });
}

/** `internalBinding('task_queue')`: ticks, microtasks and rejected promises, separate for each process. */
export function taskQueue(owner: Owner, real: Binding): Binding {
  const { loop, realm } = owner;
  // Evaluated in the realm, because a microtask is queued in the context in which its function was created.
  const enqueueInRealm = realm.evaluate(
    '(() => { const done = Promise.resolve(); return (f, fail) => { done.then(() => { try { f(); } catch (error) { fail(error); } }); }; })()',
  );
  return withOverrides(real, {
    tickInfo: loop.tickInfo,
    runMicrotasks: () => realm.drain(),
    setTickCallback: loop.setTickCallback.bind(loop),
    setPromiseRejectCallback: loop.setRejectionCallback.bind(loop),
    enqueueMicrotask: (callback: () => void) =>
      enqueueInRealm(callback, (error: unknown) => owner.fail(error)),
  });
}
