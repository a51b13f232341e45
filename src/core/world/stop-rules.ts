import { type Nanos, SECOND } from './nanos.ts';

/** The signals that may request a shutdown, with their numbers on Linux. */
export const STOP_SIGNALS = {
  SIGTERM: 15,
  SIGINT: 2,
  SIGQUIT: 3,
  SIGHUP: 1,
  SIGUSR1: 10,
  SIGUSR2: 12,
} as const;

export type StopSignal = NonNullable<StopRules['stopSignal']>;

export const DEFAULT_STOPS_WITHIN: Nanos = 120 * SECOND;

/** How a server is shut down in a graceful restart or an upgrade. */
export interface StopRules {
  /** The signal that each of a node's processes receives. Default: SIGTERM. */
  readonly stopSignal?: 'SIGTERM' | 'SIGINT' | 'SIGQUIT' | 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';
  /** The time in which the processes must exit, with no fault in effect and no client connected. Default: 120 s. */
  readonly stopsWithin?: Nanos;
  /** Whether to send the signal again every 2 s, for a server that may cancel its shutdown by design. */
  readonly repeatsStopSignal?: boolean;
}

/** Describes the first mistake in a module's `StopRules`. */
export function problemWithStopRules({
  stopSignal = 'SIGTERM',
  stopsWithin = DEFAULT_STOPS_WITHIN,
  repeatsStopSignal = false,
}: Readonly<Record<string, unknown>>): string | undefined {
  if (typeof stopSignal !== 'string' || !Object.hasOwn(STOP_SIGNALS, stopSignal))
    return `stopSignal must be one of ${Object.keys(STOP_SIGNALS).join(', ')}`;
  // The minimum catches values in seconds or milliseconds.
  if (typeof stopsWithin !== 'number' || !Number.isFinite(stopsWithin) || stopsWithin < SECOND)
    return 'stopsWithin must be a finite number of nanoseconds, and at least one second; write 30e9 for 30 s';
  return typeof repeatsStopSignal === 'boolean' ? undefined : 'repeatsStopSignal must be true or false';
}
