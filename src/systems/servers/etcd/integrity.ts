import { isDeepStrictEqual } from 'node:util';
import type { IntegrityCheck, NodeLocation } from '../toolkit.ts';
import { ask, base64, type RangeAnswer, type Status, unbase64 } from './api.ts';

/** A member serves a linearizable read only after it has applied everything that the leader has committed. */
export async function hasCaughtUp(node: NodeLocation, signal: AbortSignal): Promise<boolean> {
  await ask(node, 'kv/range', { key: base64('\0'), count_only: true }, { signal });
  return true;
}

export const INTEGRITY: Readonly<Record<string, IntegrityCheck>> = {
  'equal-replicas': {
    about: 'all members have the same keys, values and revisions',
    async check(nodes) {
      const [first, ...others] = nodes as readonly [NodeLocation, ...NodeLocation[]];
      // A linearizable read is served from the member's own store, once the member has caught up.
      const read = (node: NodeLocation, revision?: string) =>
        ask<RangeAnswer & Pick<Status, 'header'>>(node, 'kv/range', {
          key: base64('\0'),
          range_end: base64('\0'),
          revision,
        });
      const { header, kvs: expected = [] } = await read(first);
      for (const node of others) {
        const { revision } = (await read(node)).header;
        if (Number(revision) < Number(header.revision))
          return `${node.id} has caught up but is at revision ${revision}, and ${first.id} was at ${header.revision} before`;
        const { kvs = [] } = await read(node, header.revision);
        const differs = (_: unknown, i: number) => !isDeepStrictEqual(kvs[i], expected[i]);
        const mismatch = expected.find(differs) ?? kvs.find(differs);
        if (mismatch !== undefined)
          return `${first.id} and ${node.id} differ at revision ${header.revision}, from key ${unbase64(mismatch.key)} on`;
        const { revision: laterRevision } = (await read(first)).header;
        if (Number(laterRevision) < Number(revision))
          return `${first.id} has caught up but is at revision ${laterRevision}, and ${node.id} was at ${revision} before`;
      }
      return null;
    },
  },
};
