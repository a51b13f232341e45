import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import { nodeOfOperation } from '../history/final-reads.ts';
import { malformed } from '../history/malformed.ts';
import type { Operation } from '../history/operations.ts';

/** The time that a clock showed at some moment during a `read`. */
export interface Reading {
  readonly op: Operation;
  readonly node: string;
  readonly time: Nanos;
  /** The error bound that the clock reports, in ns, or null. */
  readonly error: Nanos | null;
  /** Identifies the incarnation of the clock's process. */
  readonly life: unknown;
  /** Number of times the clock was stepped in this incarnation. */
  readonly steps: number;
}

/** Returns the readings of all successful reads, in invocation order. */
export function readingsOf(history: History, operations: readonly Operation[]): Reading[] {
  return operations
    .filter(({ f, outcome }) => f === 'read' && outcome === 'ok')
    .map((op) => {
      const { result } = op;
      if (!isReading(result)) throw malformed(history, op.event, '{ time, error, life, steps }');
      return { op, node: nodeOfOperation(op), ...result };
    });
}

type ReadResult = Pick<Reading, 'time' | 'error' | 'life' | 'steps'>;

function isReading(value: unknown): value is ReadResult {
  if (typeof value !== 'object' || value === null) return false;
  const { time, error, steps } = value as Partial<ReadResult>;
  const hasValidError = error === null || typeof error === 'number';
  return typeof time === 'number' && typeof steps === 'number' && hasValidError;
}
