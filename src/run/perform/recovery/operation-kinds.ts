import { isAnswer } from '../../../../checkers/any-run/final-state.ts';
import { isUnmetCondition } from '../../../../checkers/any-run/progress.ts';
import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import type { Op } from '../../../../histories/op.ts';
import type { Invocation } from '../../../core/world/client.ts';

/** The functions that a new client can call at any time. Others need a lock, a lease or a subscription from an earlier operation. */
const SELF_CONTAINED: ReadonlySet<string> = new Set([
  'read',
  'write',
  'cas',
  'delete',
  'add',
  'txn',
  'transfer',
  'enqueue',
  'send',
  'generate',
  'echo',
  'acquire',
  'grant',
  'put',
  'broadcast',
]);

/** Names the kind of an operation that the recovery check can repeat. `functions` are all functions of the workload. */
export function kindOf(op: Invocation, functions: readonly string[]): string | undefined {
  const needsEarlierOperation = functions.includes('acquire')
    ? op.f === 'write'
    : functions.includes('poll') && op.f === 'txn';
  if (!SELF_CONTAINED.has(op.f) || needsEarlierOperation) return undefined;
  if (op.f !== 'txn') return op.f;
  return isReadOnly(op) ? 'read-only transaction' : 'writing transaction';
}

/** Whether a completion shows a working system. A system that aborts every transaction does not work. */
export function isServed(f: string, { type, error }: Pick<Op, 'type' | 'error'>): boolean {
  return f === 'txn' ? type === 'ok' : isAnswer(type, error) || isUnmetCondition(type, error);
}

/** Whether a healthy node often rejects this kind of operation because of concurrent ones. */
export function mayConflict(kind: string): boolean {
  return kind === 'transfer' || kind.endsWith('transaction');
}
