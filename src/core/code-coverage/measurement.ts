// Says whether runs measure coverage, on their way from a command through threads and worker processes to the tracer.

import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import type { Seed } from '../world/random.ts';
import { HitLog } from './hit-log.ts';

/** Plain data. */
export interface Measurement {
  /** The temporary directory with the `HitLog`. */
  readonly directory: string;
  /** The label of the run's hits. */
  readonly run: string;
}

/** The measurement of the runs that a thread performs itself. A copy of a snapshot inherits it, and so writes under the same name. */
export interface ActiveMeasurement {
  readonly directory: string;
  readonly writer: string;
}

/** Files that turn a measurement off, and that record that its servers work with breakpoints. */
const [CANCELLED, TOLERATED] = ['cancelled', 'tolerated'];

const requested = new AsyncLocalStorage<Measurement | undefined>();
let active: ActiveMeasurement | undefined;

/** Makes all runs that `action` starts part of this measurement, or of none. */
export function withMeasurement<T>(measurement: Measurement | undefined, action: () => T): T {
  return measurement === requested.getStore() ? action() : requested.run(measurement, action);
}

/** Labels the run with this seed among those of a batch. */
export function forSeed(batch: Measurement | undefined, seed: Seed): Measurement | undefined {
  return batch && { ...batch, run: `${batch.run} ${seed}` };
}

export function requestedMeasurement(): Measurement | undefined {
  const measurement = requested.getStore();
  return measurement && !existsSync(join(measurement.directory, CANCELLED)) ? measurement : undefined;
}

export function isTolerated({ directory }: Measurement): boolean {
  return existsSync(join(directory, TOLERATED));
}

export function markTolerated({ directory }: Measurement): void {
  writeFileSync(join(directory, TOLERATED), '');
}

/** Turns a measurement off in all threads, because this program behaves differently with breakpoints. */
export function cancelMeasurement({ directory }: Measurement, name: string): void {
  writeFileSync(join(directory, CANCELLED), '');
  new HitLog(directory).append('', { unmeasured: { name, reason: 'reads its code' } });
}

/** Must be called before each run, in the thread that traces its programs. */
export function beginMeasuring(measurement: Measurement | undefined): void {
  active = measurement && { directory: measurement.directory, writer: `${process.pid}.${threadId}` };
  if (active !== undefined) new HitLog(active.directory).append(active.writer, { run: measurement!.run });
}

export function activeMeasurement(): ActiveMeasurement | undefined {
  return active;
}
