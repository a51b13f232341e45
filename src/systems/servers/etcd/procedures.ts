// The procedures of etcd's operations guide: "Runtime reconfiguration" and "Disaster recovery".
import { quorumWithout } from '../shared/procedures.ts';
import type { NodeLocation, Procedure, ProcedureSteps, StartOptions } from '../toolkit.ts';
import { ask } from './api.ts';
import { listMembers, type Member } from './members.ts';
import { peerUrlOf } from './process.ts';

/** The start mode of the survivor of a forced recovery. Any other mode lists the members that a node joins, such as `n1+n3`. */
export const FORCED = 'force-new-cluster';

/** No process listens on this port. */
const UNUSED_PORT = 2390;

export const PROCEDURES: Readonly<Record<string, Procedure>> = {
  'replace-member': {
    about: 'removes a stopped member, and adds its node again as a learner with an empty disk',
    needsPeers: true,
    async run(node, steps) {
      const peers = quorumWithout(node, steps.nodes);
      const step = memberSteps(peers, steps);
      // A delayed request for this ID cannot remove the node's next member.
      const { ID } = await step('find the member', async (members) => at(peerUrlOf(node), members) ?? false);
      await steps.stop(node);
      await step('remove the member', async (members, change) => {
        if (members.some((member) => member.ID === ID)) await change('remove', { ID });
      });
      await rejoin(node, peers, steps);
    },
  },
  'force-new-cluster': {
    about: 'rebuilds the cluster from the data directory of one member',
    losesWrites: true,
    // The disaster interrupts the addition of a member, so the recovery must remove a learner as well as voters.
    prepare: ({ address }, steps) => addLearner(`http://${address}:${UNUSED_PORT}`, steps.nodes, steps),
    async run(survivor, steps) {
      const { nodes, stop, start, ready } = steps;
      for (const node of nodes) await stop(node);
      await start(survivor, { mode: FORCED });
      await ready(survivor);
      await memberSteps([survivor], steps)('check the members', async (members) => {
        const reason = members.some(({ isLearner }) => isLearner) ? ', because it has kept a learner' : '';
        if (members.length > 1)
          throw new Error(`the new cluster has ${members.length} members instead of 1${reason}`);
      });
      // With the flag, any later restart would remove the other members again.
      await stop(survivor);
      await start(survivor);
      const others = nodes.filter(({ id }) => id !== survivor.id);
      for (const [i, node] of others.entries()) await rejoin(node, [survivor, ...others.slice(0, i)], steps);
    },
  },
};

/** The nodes of `--initial-cluster`, which must match the members when a node joins. */
export function initialCluster(
  nodes: readonly NodeLocation[],
  { mode }: StartOptions,
): readonly NodeLocation[] {
  return mode === undefined || mode === FORCED
    ? nodes
    : nodes.filter(({ id }) => mode.split('+').includes(id));
}

/** Adds a stopped node that is no longer a member. etcd promotes it only after it has caught up. */
async function rejoin(
  node: NodeLocation,
  voters: readonly NodeLocation[],
  steps: ProcedureSteps,
): Promise<void> {
  const url = peerUrlOf(node);
  await steps.erase(node);
  await addLearner(url, voters, steps);
  // The node gets its ID from any peer, and a lagging peer would still report the removed ID.
  for (const voter of voters)
    await memberSteps([voter], steps)(
      `wait until ${voter.id} lists ${node.id}`,
      async (members) => at(url, members) ?? false,
    );
  await steps.start(node, { mode: [...voters, node].map(({ id }) => id).join('+') });
  await memberSteps(voters, steps)(`promote ${node.id}`, async (members, change) => {
    const member = at(url, members);
    if (member === undefined) throw new Error(`${node.id} is no longer a member`);
    if (member.isLearner) await change('promote', { ID: member.ID });
  });
  await steps.ready(node);
}

function addLearner(url: string, voters: readonly NodeLocation[], steps: ProcedureSteps): Promise<void> {
  return memberSteps(voters, steps)('add a learner', async (members, change) => {
    if (at(url, members) === undefined) await change('add', { peerURLs: [url], isLearner: true });
  });
}

type Change = (method: 'add' | 'promote' | 'remove', body: object) => Promise<unknown>;

/** Defines steps whose attempts go through each of these voters in turn, and begin by reading the current members. */
function memberSteps(voters: readonly NodeLocation[], { step, random }: ProcedureSteps) {
  let turn = random.int(voters.length);
  return <T>(
    name: string,
    action: (members: readonly Member[], change: Change) => Promise<T | false>,
  ): Promise<T> =>
    step<T>(name, async (signal) => {
      const via = voters[turn++ % voters.length]!;
      const members = await listMembers(via, signal);
      return action(members, (method, body) => ask(via, `cluster/member/${method}`, body, { signal }));
    });
}

function at(peerUrl: string, members: readonly Member[]): Member | undefined {
  return members.find(({ peerURLs }) => peerURLs.includes(peerUrl));
}
