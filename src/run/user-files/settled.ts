import { UsageError } from '../../core/errors/usage-error.ts';
import { shownFile } from '../../core/text/place.ts';

/**
 * Criteria of an import that never ends: in so many checks, ms apart, this process has used less than so much processor time (µs). Real time is no
 * criterion, because a busy machine may take any time to load a module.
 */
const IDLE_LOOKS = 30;
const LOOK_EVERY = 1_000;
const IDLE = 10_000;

/**
 * The exports of a module, once it has been evaluated. Rejects with a `UsageError` when that never ends: at once where nothing is left in this
 * process that could end it, else after a while.
 */
export async function settled(exports: Promise<object>, file: string): Promise<object> {
  let giveUp = () => {};
  const never = new Promise<never>((_, reject) => {
    giveUp = () =>
      reject(
        new UsageError(
          `${shownFile(file)}: never finishes loading; is there an await at the top level that never resolves?`,
        ),
      );
  });
  // Neither of these may keep the process alive, because `beforeExit` shows that nothing else does.
  let before = process.cpuUsage();
  let idle = 0;
  const look = () => {
    const { user, system } = process.cpuUsage(before);
    before = process.cpuUsage();
    idle = user + system < IDLE ? idle + 1 : 0;
    if (idle === IDLE_LOOKS) giveUp();
  };
  const timer = setInterval(look, LOOK_EVERY).unref();
  process.once('beforeExit', giveUp);
  try {
    return await Promise.race([exports, never]);
  } finally {
    clearInterval(timer);
    process.off('beforeExit', giveUp);
  }
}
