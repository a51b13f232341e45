import { UsageError } from '../../core/errors/usage-error.ts';
import { pathForDisplay } from '../../core/text/place.ts';

/**
 * An import counts as stuck after IDLE_CHECKS consecutive checks, CHECK_INTERVAL ms apart, that each saw less than
 * IDLE_CPU µs of CPU time. A wall-clock limit would not work, because a busy machine can take arbitrarily long.
 */
const IDLE_CHECKS = 30;
const CHECK_INTERVAL = 1_000;
const IDLE_CPU = 10_000;

/**
 * Resolves to a module's exports once it has been evaluated. If evaluation never finishes, rejects with a `UsageError`:
 * immediately if the event loop is empty, and otherwise once the process has been idle for a while.
 */
export async function settled(exports: Promise<object>, file: string): Promise<object> {
  let giveUp = () => {};
  const stuck = new Promise<never>((_, reject) => {
    giveUp = () =>
      reject(
        new UsageError(
          `${pathForDisplay(file)}: never finishes loading; is there an await at the top level that never resolves?`,
        ),
      );
  });
  // The timer must not keep the process alive, or `beforeExit` could not signal an empty event loop.
  let lastUsage = process.cpuUsage();
  let idleChecks = 0;
  const checkIdle = () => {
    const { user, system } = process.cpuUsage(lastUsage);
    lastUsage = process.cpuUsage();
    idleChecks = user + system < IDLE_CPU ? idleChecks + 1 : 0;
    if (idleChecks === IDLE_CHECKS) giveUp();
  };
  const timer = setInterval(checkIdle, CHECK_INTERVAL).unref();
  process.once('beforeExit', giveUp);
  try {
    return await Promise.race([exports, stuck]);
  } finally {
    clearInterval(timer);
    process.off('beforeExit', giveUp);
  }
}
