// A program that checksums its own code, as in a FIPS self-test, sees the breakpoints that measure its coverage.
import { basename } from 'node:path';
import type { ExcuseFields } from '../../../histories/excuses.ts';
import {
  cancelMeasurement,
  isTolerated,
  markTolerated,
  requestedMeasurement,
  withMeasurement,
} from '../../core/code-coverage/measurement.ts';
import { StartError } from '../../core/errors/start-error.ts';
import type { UnjudgedRun } from '../judging/judge.ts';

/**
 * Performs a run of a system. Until its servers have survived a run with breakpoints, a run in which they die is replaced by one
 * without. If that helps, the measurement ends.
 */
export async function despiteSelfTests(
  system: string,
  perform: () => Promise<UnjudgedRun>,
  onRestart: (() => void) | undefined,
): Promise<UnjudgedRun> {
  const measurement = requestedMeasurement();
  if (measurement === undefined || isTolerated(measurement)) return perform();
  const measured = perform();
  const death = await firstDeathIn(measured);
  if (death === undefined) {
    markTolerated(measurement);
    return measured;
  }
  onRestart?.();
  const plain = withMeasurement(undefined, perform);
  if ((await firstDeathIn(plain)) !== undefined) return plain;
  const { history } = await plain;
  // The budget may have ended the second run earlier.
  if (history.length === 0 || history.time[history.length - 1]! <= death) return measured;
  cancelMeasurement(measurement, basename(system));
  return plain;
}

/** The time at which a server first ended by itself, or 0 if the servers did not start. Any other error of the run is thrown. */
async function firstDeathIn(run: Promise<UnjudgedRun>): Promise<number | undefined> {
  try {
    const { history, startError } = await run;
    if (startError !== undefined) return 0;
    for (let i = 0; i < history.length; i++) {
      if (!['process/exit', 'process/crash'].includes(history.fName(i))) continue;
      if ((history.value(i) as ExcuseFields | null)?.expected === undefined) return history.time[i];
    }
    return undefined;
  } catch (error) {
    if (error instanceof StartError) return 0;
    throw error;
  }
}
