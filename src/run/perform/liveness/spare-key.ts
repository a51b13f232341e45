import { keyAfter } from '../../../../workloads/register.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Invocation } from '../../../core/world/client.ts';
import type { Prober } from './probes.ts';
import { entryAfter, entryOf, type WrittenValues } from './written-values.ts';

/** Returns a read of a register that follows those of `reads`, or nothing if they do not read registers. */
export function readAfter(reads: Iterable<Invocation>): Invocation | undefined {
  const key = keyAfter([...reads].map((read) => read.key));
  return key === undefined ? undefined : { f: 'read', key, value: null };
}

/**
 * Returns a read of a register that the run has not used, if the system can create one. This is tried with yet another key, because
 * a client may create its registers during setup, or map several keys to one register.
 */
export async function findSpareKey(
  prober: Prober,
  written: WrittenValues,
  used: readonly Invocation[],
  nodes: readonly NodeId[],
): Promise<Invocation | undefined> {
  const spare = readAfter(used);
  if (spare === undefined) return undefined;
  const isNew = (op: Invocation): boolean =>
    used.every(({ key }) => !written.entries.has(entryAfter({ ...op, key })));
  const update = prober.drawKind('write', isNew) ?? prober.drawKind('cas', isNew);
  if (update === undefined) return undefined;
  const trial = readAfter([spare])!;
  const showsUpdate = async (node: NodeId, read: Invocation): Promise<boolean> =>
    entryOf(read.key, (await prober.performWithRetry(node, read)).value) ===
    entryAfter({ ...update, key: read.key });
  for (const { key } of used) written.note({ ...update, key }, { type: 'info' });
  for (const node of nodes) {
    await prober.sendWithRetry(node, { ...update, key: trial.key });
    if (!(await showsUpdate(node, trial))) continue;
    for (const read of [...used, spare]) if (await showsUpdate(node, read)) return undefined;
    return spare;
  }
  return undefined;
}
