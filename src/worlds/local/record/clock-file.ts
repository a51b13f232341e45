import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Records the wall-clock start of a run, which is needed to align the timestamps of packets and logs. */
const CLOCK_FILE = 'clock.json';

/** Writes the clock file. Call it at the run's time zero. Write errors, such as a full disk, do not fail the run. */
export function writeClock(folder: string): void {
  const began = performance.timeOrigin + performance.now();
  try {
    writeFileSync(join(folder, CLOCK_FILE), `${JSON.stringify({ began })}\n`);
  } catch {}
}

/** Returns the start of the run in `folder`, in ms since the epoch, or undefined if it was not recorded. */
export function readClock(folder: string): number | undefined {
  try {
    const { began } = JSON.parse(readFileSync(join(folder, CLOCK_FILE), 'utf8')) as {
      readonly began: unknown;
    };
    return typeof began === 'number' ? began : undefined;
  } catch {
    return undefined;
  }
}
