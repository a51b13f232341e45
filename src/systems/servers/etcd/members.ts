import type { MemberChanges, MemberStep, NodeSite } from '../toolkit.ts';
import { ask, base64 } from './api.ts';
import { dataOf, peerUrlOf } from './process.ts';

interface Member {
  readonly ID: string;
  readonly peerURLs: readonly string[];
}

/** etcd rejects a change that could cost it its quorum, even if members just haven't been connected for long enough. */
const REFUSALS = /unhealthy cluster|not enough started members/;

/** Membership changes, as with `etcdctl member`. */
export const etcdMembers: MemberChanges = {
  leave: (node, step) =>
    unlessRefused(async () => {
      const member = await memberAt(node, step);
      if (member !== undefined)
        await ask(step.via, 'cluster/member/remove', { ID: member.ID }, { signal: step.signal });
    }),
  join: (node, step) =>
    unlessRefused(async () => {
      // The node gets a new member ID, which its old data would contradict.
      await step.cluster.run(node.id, ['rm', '-rf', dataOf(node)]);
      await step.cluster.run(node.id, ['sync', node.data]);
      if ((await memberAt(node, step)) !== undefined) return;
      await ask(step.via, 'cluster/member/add', { peerURLs: [peerUrlOf(node)] }, { signal: step.signal });
    }),
};

/** The cluster member on a node, if there is one. */
async function memberAt(node: NodeSite, { via, signal }: MemberStep): Promise<Member | undefined> {
  // The member list may be stale. After a linearizable read, this member has applied all earlier changes.
  await ask(via, 'kv/range', { key: base64('members') }, { signal });
  const { members } = await ask<{ members: Member[] }>(via, 'cluster/member/list', {}, { signal });
  return members.find(({ peerURLs }) => peerURLs.includes(peerUrlOf(node)));
}

async function unlessRefused(change: () => Promise<void>): Promise<true | string> {
  try {
    await change();
    return true;
  } catch (error) {
    const { message } = error as Error;
    if (REFUSALS.test(message)) return message;
    throw error;
  }
}
