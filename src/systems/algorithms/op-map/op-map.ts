import type { NodeId } from '../../../core/faults/fault.ts';
import type { System } from '../../../core/world/system.ts';
import { type OperationBased, operationBasedSystem } from '../shared/crdt/operation-based.ts';

/** The unique id of a put. */
type Tag = `${NodeId}:${number}`;

interface Effect {
  readonly key: string;
  /** The puts that this operation replaces: all puts to `key` that its origin had seen. */
  readonly replaces: readonly Tag[];
  /** The value of a put. Absent for a delete. */
  readonly value?: unknown;
}

/** A map that keeps concurrent values side by side, until a put that has seen them replaces them. */
export const opMap: System = operationBasedSystem({
  name: 'op-map',
  about:
    'operation-based map: a put or delete replaces the values that its replica had seen; concurrent values are all kept',
  how: [
    'A put lists the earlier puts to the key that its replica had seen. Every replica removes those values and adds the new value. Two concurrent puts therefore leave two values, a read returns both, and a concurrent delete removes neither. A later put that has seen both values replaces both.',
  ],
  sources: [
    'Shapiro, Preguiça, Baquero and Zawirski, Conflict-free Replicated Data Types, SSS 2011',
    "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007, §4.4",
  ],
  safety: [],
  bugs: {
    'fifo-only': {
      about:
        'operations are delivered in FIFO order instead of causal order, so a replaced value can arrive after its replacement and remain',
      workload: 'replicated-map',
      nemeses: ['packet', 'partition:kinds=bridge+ring'],
    },
    'no-retry': {
      about:
        'operations are sent only once, so a lost operation never arrives and blocks all operations that depend on it',
      workload: 'replicated-map',
      nemeses: ['partition'],
    },
    'replaces-all': {
      about:
        'a put or delete removes all values of the key, including values that its origin had not seen, so concurrent operations do not commute',
      workload: 'replicated-map',
      nemeses: ['partition'],
    },
  },
  serves: { 'replicated-map': ['put', 'delete', 'read'] },
  object: (bugs) => new MultiValueMap(bugs),
});

/** An operation-based multi-value register per key (Shapiro et al., A comprehensive study of CRDTs, 2011, spec. 10). */
class MultiValueMap implements OperationBased<Effect> {
  private readonly bugs: ReadonlySet<string>;
  private readonly puts = new Map<string, Map<Tag, unknown>>();

  constructor(bugs: ReadonlySet<string>) {
    this.bugs = bugs;
  }

  prepare({ f, key, value }: { readonly f: string; readonly key: string; readonly value: unknown }): Effect {
    const replaces = [...this.putsOf(key).keys()];
    return f === 'delete' ? { key, replaces } : { key, replaces, value };
  }

  apply(
    { key, replaces, value }: Effect,
    { origin, number }: { readonly origin: NodeId; readonly number: number },
  ): void {
    const puts = this.putsOf(key);
    // Puts that the origin had not seen are concurrent with this operation, and must survive it.
    for (const tag of this.bugs.has('replaces-all') ? [...puts.keys()] : replaces) puts.delete(tag);
    if (value !== undefined) puts.set(`${origin}:${number}`, value);
  }

  query(key: string): unknown {
    return [...this.putsOf(key).values()].map(Number).sort((a, b) => a - b);
  }

  private putsOf(key: string): Map<Tag, unknown> {
    let puts = this.puts.get(key);
    if (puts === undefined) this.puts.set(key, (puts = new Map()));
    return puts;
  }
}
