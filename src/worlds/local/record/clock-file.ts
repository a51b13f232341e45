import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Says when a run began by this machine's clock: packets and logs know no other. */
const CLOCK_FILE = 'clock.json';

/**
 * Writes that file, at the moment from which the times of the run are counted. A full disk costs the file and not the
 * run.
 */
export function writeClock(folder: string): void {
  const began = performance.timeOrigin + performance.now();
  try {
    writeFileSync(join(folder, CLOCK_FILE), `${JSON.stringify({ began })}\n`);
  } catch {}
}

/** When the run in this folder began, ms since 1970; undefined where it doesn't say. */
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
