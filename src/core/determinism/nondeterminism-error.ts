import { UsageError } from '../errors/usage-error.ts';

/** Error of a simulated program that used a real clock, random numbers, timers, files or the network: its run can't be repeated. */
export class NondeterminismError extends UsageError {
  override readonly name = 'NondeterminismError';
}
