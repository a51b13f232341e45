import type { NodeId } from '../../../core/faults/fault.ts';
import type { Invocation } from '../../../core/world/client.ts';
import type { Prober } from './probes.ts';
import { entryAfter, entryOf, type WrittenValues } from './written-values.ts';

/**
 * Returns a read of a register that the run has not used, if the system can create one. This is tried with yet another key, because
 * a client may create its registers during setup, or map several keys to one register.
 */
export async function findSpareKey(
  prober: Prober,
  written: WrittenValues,
  nodes: readonly NodeId[],
): Promise<Invocation | undefined> {
  const used = [...written.reads.values()];
  const last = used.reduce(
    (most, { key }) => Math.max(most, Number(/^x(\d+)$/.exec(String(key))?.[1] ?? -1)),
    -1,
  );
  const isNew = (op: Invocation): boolean =>
    used.every(({ key }) => !written.entries.has(entryAfter({ ...op, key })));
  const update = last < 0 ? undefined : (prober.drawKind('write', isNew) ?? prober.drawKind('cas', isNew));
  if (update === undefined) return undefined;
  const spare = { f: 'read', key: `x${last + 1}`, value: null };
  const trial = { ...spare, key: `x${last + 2}` };
  const showsUpdate = async (node: NodeId, read: Invocation): Promise<boolean> =>
    entryOf(read.key, (await prober.perform(node, read)).value) === entryAfter({ ...update, key: read.key });
  for (const { key } of used) written.note({ ...update, key }, { type: 'info' });
  for (const node of nodes) {
    if ((await prober.perform(node, trial)).type !== 'ok') continue;
    await prober.send(node, { ...update, key: trial.key });
    if (!(await showsUpdate(node, trial))) continue;
    for (const read of [...used, spare]) if (await showsUpdate(node, read)) return undefined;
    return spare;
  }
  return undefined;
}
