import { mayMeanFull } from '../../../../checkers/any-run/progress.ts';
import { isReadOnly } from '../../../../checkers/any-run/reads.ts';
import type { Key, Op } from '../../../../histories/op.ts';
import { rejectionOf } from '../../../../histories/rejections.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Duties, Duty } from '../../../core/spec/variation.ts';
import type { Invocation } from '../../../core/world/client.ts';
import { own } from '../../../core/world/own.ts';
import type { OperationKinds } from './operation-kinds.ts';

/** The phases of a run: before the first fault, until healing begins, until the nodes are ready, and afterwards. */
export type Phase = 'before' | 'faults' | 'healing' | 'healed';

/** One node's results for one kind of operation, before the first fault. */
interface Sample {
  served: number;
  /** The number of normal errors. An error that the node never follows with a success may be the beginning of an outage. */
  refused: number;
  /** The errors since the last success, for each key that has succeeded repeatedly. All other keys share the entry `undefined`. */
  readonly pending: Map<Key | undefined, string[]>;
}

/** How the nodes have served one kind of operation. */
interface Service {
  readonly samples: Map<NodeId, Sample>;
  readonly normalErrors: Set<string>;
  /** The index of each node's last success. */
  readonly lastSuccess: Map<NodeId, number>;
  /** The number of successes with each key, and the index of the last one. */
  readonly keys: Map<unknown, { readonly count: number; readonly last: number }>;
  /** Each node's latest failure with each key, until it serves that key. */
  readonly failures: Map<string, Op>;
}

/** With fewer successes, nodes that serve only their own shards may all have succeeded by luck. */
const MIN_SAMPLE = { perNode: 3, total: 24 };

/** The number of failed operations of one kind that are kept for a retry. */
const MAX_FAILURES = 64;

/** Measures what worked during a run, and so what must work again at its end. Operations count for the node that they were sent to. */
export class Baseline {
  readonly kinds: OperationKinds;
  readonly services = new Map<string, Service>();
  /** The nodes that have clients. */
  readonly used = new Set<NodeId>();
  /** The result of a run without faults, if there was one. */
  readonly duties: Duties | undefined;
  invocations = 0;
  /** The number of operations of the recovery check that have not failed. */
  checked = 0;
  /** The number of updates that may have taken effect, including those of the recovery check. */
  stored = 0;
  /** The highest process number that a client has had. */
  maxProcess = 0;

  constructor(kinds: OperationKinds, duties?: Duties) {
    this.duties = duties;
    this.kinds = kinds;
  }

  noteInvocation({ process, node }: Op, phase: Phase): void {
    this.invocations++;
    this.maxProcess = Math.max(this.maxProcess, process as number);
    if (phase !== 'healed') this.used.add(node!);
  }

  noteCompletion(invocation: Op, completion: Op, phase: Phase): void {
    const { kinds } = this;
    const { key, node = '' } = invocation;
    const { type, index } = completion;
    this.noteUpdate(invocation, completion);
    const error = kinds.isServed(invocation.f, completion) ? undefined : errorOf(completion);
    // A mismatch does not show whether the node could have written, and neither does a lock that is held.
    const isRejected = kinds.needsSession(invocation.f) && error === undefined && type !== 'ok';
    if (isRejected || rejectionOf(completion) === 'condition') return;
    const service = this.serviceOf(kinds.kindOf(invocation));
    const { lastSuccess, keys, failures } = service;
    if (error === undefined) {
      lastSuccess.set(node, index);
      for (const subject of kinds.keysOf(invocation))
        keys.set(subject, { count: (keys.get(subject)?.count ?? 0) + 1, last: index });
    }
    if (failures.size > 0) failures.delete(`${node} ${key}`);
    if (error !== undefined) failures.set(`${node} ${key}`, invocation);
    if (failures.size > MAX_FAILURES) failures.delete(failures.keys().next().value!);
    if (phase === 'before' && lastSuccess.size > 0)
      sample(service, node, this.isRepeatable(invocation) ? key : undefined, error);
  }

  noteUpdate(invocation: Op, { type, error = '' }: Op): void {
    const isUpdate = !this.kinds.isReadOnly(this.kinds.kindOf(invocation)) && !isReadOnly(invocation);
    if (isUpdate && (type === 'ok' || (type === 'info' && !mayMeanFull(error)))) this.stored++;
  }

  get hasSuccesses(): boolean {
    return [...this.services.keys()].some((kind) => this.hasWorked(kind));
  }

  /** Whether a kind of operation is known to work in a healthy system. */
  hasWorked(kind: string): boolean {
    return (this.services.get(kind)?.lastSuccess.size ?? 0) > 0 || own(this.duties ?? {}, kind) !== undefined;
  }

  /** Whether this kind of operation has succeeded repeatedly with this key, unlike one that creates the key. */
  isRepeatable(op: Invocation): boolean {
    return (this.services.get(this.kinds.kindOf(op))?.keys.get(op.key)?.count ?? 0) > 1;
  }

  /** Whether this kind of operation has succeeded with none of these keys. */
  isNew(op: Invocation): boolean {
    const known = this.services.get(this.kinds.kindOf(op))?.keys;
    return !this.kinds.keysOf(op).some((key) => known?.has(key));
  }

  /** Whether an error has occurred before the first fault, without being the beginning of an outage. */
  isNormalError(kind: string, error: string): boolean {
    return this.services.get(kind)?.normalErrors.has(patternOf(error)) === true;
  }

  /** Returns the nodes that must serve a kind of operation, or undefined if the sample is too small. */
  dutyOf(kind: string): Duty | undefined {
    const { kinds, used } = this;
    const known = own(this.duties ?? {}, kind);
    if (known !== undefined) return known;
    if (used.size === 1) return 'some node';
    // A rare kind has too few results of its own.
    const similar = [...this.services.keys()].filter(
      (other) => kinds.isReadOnly(other) === kinds.isReadOnly(kind),
    );
    const nodes = [...used].map((node) => this.totalOf(similar, [node]));
    const { served, refused } = this.totalOf(similar, used);
    // Followers and the owners of other shards refuse requests. Any node may abort a transaction.
    const hasRoles = kinds.mayConflict(kind)
      ? nodes.some((node) => node.served === 0 && node.refused >= MIN_SAMPLE.perNode)
      : refused >= MIN_SAMPLE.perNode && 10 * refused > served;
    if (hasRoles) return 'some node';
    const isSampled = (node: NodeId, i: number): boolean =>
      nodes[i]!.served >= MIN_SAMPLE.perNode && this.totalOf([kind], [node]).served > 0;
    if (![...used].every(isSampled)) return undefined;
    return refused === 0 && served >= MIN_SAMPLE.total ? 'every operation' : 'every node';
  }

  private totalOf(kinds: readonly string[], nodes: Iterable<NodeId>): Omit<Sample, 'pending'> {
    const total = { served: 0, refused: 0 };
    for (const node of nodes)
      for (const kind of kinds) {
        const { served = 0, refused = 0 } = this.services.get(kind)?.samples.get(node) ?? {};
        total.served += served;
        total.refused += refused;
      }
    return total;
  }

  private serviceOf(kind: string): Service {
    const service = this.services.get(kind) ?? {
      samples: new Map(),
      normalErrors: new Set(),
      lastSuccess: new Map(),
      keys: new Map(),
      failures: new Map(),
    };
    this.services.set(kind, service);
    return service;
  }
}

export function errorOf({ error }: Pick<Op, 'error'>): string {
  return String(error ?? 'none recorded');
}

function sample(service: Service, node: NodeId, key: Key | undefined, error: string | undefined): void {
  const results: Sample = service.samples.get(node) ?? { served: 0, refused: 0, pending: new Map() };
  const { pending } = results;
  service.samples.set(node, results);
  if (error === undefined) results.served++;
  if (error === undefined && !pending.has(key)) pending.set(key, []);
  const errors = pending.get(key) ?? pending.get(undefined) ?? pending.set(undefined, []).get(undefined)!;
  if (error !== undefined) errors.push(error);
  if (error !== undefined && results.served > 0) return;
  for (const normal of [...errors.splice(0), ...(pending.get(undefined)?.splice(0) ?? [])]) {
    results.refused++;
    service.normalErrors.add(patternOf(normal));
  }
}

/** A status code of HTTP, or else a UUID, a hexadecimal ID or a number. */
const NUMBERS =
  /((?<=\b(?:http|status|code)\W{1,2})[45]\d\d\b|^[45]\d\d$)|\b[\da-f]{8}(?:-?[\da-f]{4}){0,14}\b|\d+/gi;

/** Errors that differ only in their numbers, such as the address of the leader, are the same error. Status codes distinguish errors. */
export function patternOf(error: string): string {
  return error.replace(NUMBERS, (_, status: string | undefined) => status ?? '#');
}
