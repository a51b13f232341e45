import type { MemberChanges, MemberStep, NodeLocation } from '../toolkit.ts';
import { ask, base64 } from './api.ts';
import { dataOf, peerUrlOf } from './process.ts';

export interface Member {
  readonly ID: string;
  readonly peerURLs: readonly string[];
  readonly isLearner?: boolean;
}

/**
 * Errors with which etcd rejects a change that could cost it its quorum. They also occur while members have only
 * recently connected.
 */
const REJECTIONS = /unhealthy cluster|not enough started members/;

/** Membership changes, equivalent to `etcdctl member remove` and `etcdctl member add`. */
export const etcdMembers: MemberChanges = {
  overlapping: true,
  // A single member loses its quorum when it adds a node, so a `join` with an unknown outcome could not be retried.
  minMembers: 2,
  leave: (node, step) =>
    tryChange(async () => {
      const member = await memberAt(node, step);
      if (member !== undefined)
        await ask(step.via, 'cluster/member/remove', { ID: member.ID }, { signal: step.signal });
    }),
  join: (node, step) =>
    tryChange(async () => {
      // Delete the old data, because the node rejoins with a new member ID.
      await step.cluster.run(node.id, ['rm', '-rf', dataOf(node)]);
      await step.cluster.run(node.id, ['sync', node.data]);
      if ((await memberAt(node, step)) !== undefined) return;
      await ask(step.via, 'cluster/member/add', { peerURLs: [peerUrlOf(node)] }, { signal: step.signal });
    }),
};

/** The cluster member on a node, if there is one. */
async function memberAt(node: NodeLocation, { via, signal }: MemberStep): Promise<Member | undefined> {
  return (await listMembers(via, signal)).find(({ peerURLs }) => peerURLs.includes(peerUrlOf(node)));
}

/** Reads the current members through a voter. */
export async function listMembers(via: NodeLocation, signal: AbortSignal): Promise<readonly Member[]> {
  // The member list may be stale, so first do a linearizable read, which waits until `via` has applied all earlier changes.
  await ask(via, 'kv/range', { key: base64('members') }, { signal });
  const { members } = await ask<{ members: Member[] }>(via, 'cluster/member/list', {}, { signal });
  return members;
}

/** Makes a membership change. Returns true if it succeeded, or etcd's message if etcd rejected it. */
async function tryChange(change: () => Promise<void>): Promise<true | string> {
  try {
    await change();
    return true;
  } catch (error) {
    const { message } = error as Error;
    if (REJECTIONS.test(message)) return message;
    throw error;
  }
}
