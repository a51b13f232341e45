import { UsageError } from '../errors/usage-error.ts';

/** Thrown when a simulated program uses real clocks, randomness, timers, files or the network, which would prevent replay. */
export class NondeterminismError extends UsageError {
  override readonly name = 'NondeterminismError';
}
