import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import { isMismatch } from '../../../../checkers/linearizable/register/encode.ts';
import { type Completed, isAnswer, rejectionOf } from '../../../../histories/rejections.ts';
import { CONTRACTS } from '../../../../workloads/operations/contracts.ts';
import type { Hold, Operation } from '../../../../workloads/operations/operation.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { own } from '../../../core/world/own.ts';

const READING = 'read-only transaction';
const WRITING = 'writing transaction';

/** Classifies the operations of a test by the contract of its workload. A function without a contract is treated as a repeatable update. */
export class OperationKinds {
  readonly isUserWorkload: boolean;
  private readonly contract: Readonly<Record<string, Operation>>;

  constructor({ workload }: SystemTest) {
    this.contract = own(CONTRACTS, workload.like ?? workload.name)?.operations ?? {};
    this.isUserWorkload = own(CONTRACTS, workload.name) === undefined;
  }

  /** Names the kind of an operation. */
  kindOf(op: Invocation): string {
    if (!own(this.contract, op.f)?.isTransaction) return op.f;
    return isReadOnly(op) ? READING : WRITING;
  }

  /** The keys that an operation reads or, if it is an update, changes. */
  keysOf(op: Invocation): unknown[] {
    if (op.key !== undefined) return [op.key];
    if (!Array.isArray(op.value)) return [];
    const steps = op.value.filter((step) => Array.isArray(step) && step[0] !== 'pause');
    const updates = steps.filter((step) => !isReadOnly({ f: String(step[0]), value: null }));
    return (updates.length > 0 ? updates : steps).flatMap(([, key]) =>
      // A poll has an offset for each of its logs.
      typeof key !== 'object' ? [key] : this.needsSession(op.f) ? Object.keys(key ?? {}) : [],
    );
  }

  /** Whether a completion shows a working system. A system that aborts every transaction does not work. */
  isServed(f: string, completion: Completed): boolean {
    const { type, error = '' } = completion;
    const { isTransaction, fails = [] } = own(this.contract, f) ?? {};
    if (isTransaction) return type === 'ok';
    return isAnswer(completion) || (type === 'fail' && fails.includes(error));
  }

  /** Whether an operation expected another value. Repeating it cannot succeed, and does not show whether the node can write. */
  isMismatch(f: string, completion: Completed): boolean {
    const compares = own(this.contract, f)?.fails?.includes('mismatch') ?? false;
    return isMismatch(completion.error) || (compares && rejectionOf(completion) === 'condition');
  }

  /** Whether a client may fail this kind of operation because its register has no value. */
  needsValue(kind: string): boolean {
    return this.contract === CONTRACTS.register?.operations && kind !== 'write';
  }

  /** Whether a function succeeds only in a sequence with other operations of its client. */
  needsSession(f: string): boolean {
    return own(this.contract, f)?.needsSession === true;
  }

  takesLock(f: string): boolean {
    return own(this.contract, f)?.holds !== undefined;
  }

  /** Returns the lock that an operation holds against other clients, if it takes one. */
  holdOf({ f }: Invocation, result: unknown): Hold | undefined {
    return own(this.contract, f)?.holds?.(result);
  }

  /** Whether a healthy system may reject a function because of its argument. */
  isConditional(f: string): boolean {
    return this.isUserWorkload || own(this.contract, f)?.fails !== undefined;
  }

  isReadOnly(kind: string): boolean {
    return kind === READING || own(this.contract, kind)?.readOnly === true;
  }

  /** Whether a healthy node often rejects this kind of operation because of concurrent ones. */
  mayConflict(kind: string): boolean {
    return kind === READING || kind === WRITING || own(this.contract, kind)?.mayConflict === true;
  }
}
