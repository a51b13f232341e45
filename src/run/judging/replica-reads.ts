import { identity } from '../../../checkers/history/identity.ts';
import type { Invocation } from '../../core/world/client.ts';

/** Compares the nodes' latest results of each read, apart from the order and the repetition of their elements. */
export class ReplicaReads {
  private readonly reads = new Map<
    string,
    { readonly op: Invocation; readonly results: Map<unknown, unknown> }
  >();

  get diverging(): Invocation[] {
    return [...this.reads.values()].flatMap(({ op, results }) =>
      new Set([...results.values()].map(normalized)).size > 1 ? op : [],
    );
  }

  note({ f, key, value }: Invocation, node: string | undefined, result: unknown): void {
    const request = idOf({ f, key, value });
    const read = this.reads.get(request) ?? { op: { f, key, value }, results: new Map() };
    this.reads.set(request, read);
    read.results.set(node, result);
  }
}

function idOf({ f, key, value }: Invocation): string {
  return JSON.stringify([f, key, String(identity(value))]);
}

/** Nested lists are normalized too, since a map of sets has no order either. */
function normalized(value: unknown): string {
  if (typeof value !== 'object' || value === null) return `${typeof (value ?? null)} ${value ?? null}`;
  const parts = Array.isArray(value)
    ? value.map(normalized)
    : Object.entries(value).map(([key, field]) => `${key}: ${normalized(field)}`);
  return `[${[...new Set(parts)].sort().join()}]`;
}
