import { UsageError } from '../src/core/errors/usage-error.ts';
import { CLIENTS, type FaultKind, type Link, type NodeId } from '../src/core/faults/fault.ts';
import type { LinkPolicy } from '../src/core/faults/link.ts';
import { MILLISECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { BENIGN, combineModels, type SystemModel } from '../src/core/world/system-model.ts';
import { aimAtOneCall } from './shared/calls.ts';
import { episodic } from './shared/episodes.ts';
import { isTargetLink } from './shared/group-places.ts';
import { lasting, PACE } from './shared/pace.ts';
import { drawTargets, feasibleChoices, nodesForTarget } from './shared/targets.ts';

const LATE: SystemModel = { ...BENIGN, timing: 'partially-synchronous' };
const LOSSY: SystemModel = { ...BENIGN, network: 'fair-loss' };

/** The model that each kind of fault needs. A reordered packet is both out of order and late. */
const REQUIRED_MODELS: Readonly<Record<string, SystemModel>> = {
  delay: LATE,
  loss: LOSSY,
  duplicate: LOSSY,
  reorder: combineModels(LOSSY, LATE),
};

const parameters = {
  kinds: {
    type: 'choices',
    of: Object.keys(REQUIRED_MODELS),
    default: Object.keys(REQUIRED_MODELS),
    about: 'the possible effects on packets; each fault combines a random subset',
  },
  targets: {
    type: 'choices',
    of: ['all', 'one', 'minority'],
    default: ['all', 'one', 'minority'],
    about: 'which links, in both directions: those of all nodes, one node or a minority',
  },
  between: {
    type: 'choice',
    of: ['nodes', 'clients'],
    default: 'nodes',
    omitsDefault: true,
    about: 'whether these links lead to other nodes, or to the clients of servers',
  },
  ...PACE,
  delay: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'mean delay of a delayed packet: half is fixed, half exponentially distributed',
  },
  loss: { type: 'probability', default: 0.2, about: 'probability that a packet is lost' },
  duplicate: { type: 'probability', default: 0.2, about: 'probability that a packet arrives twice' },
  reorder: {
    type: 'probability',
    default: 0.2,
    about: 'probability that a packet is held back, so that later ones overtake it',
  },
} as const satisfies Parameters;

/**
 * Degrades links between nodes without cutting them. Lost, duplicated and reordered packets are within the fair-loss model. A
 * late packet breaks synchrony, but since all faults are healed in the end, any delay is within partial synchrony (Dwork,
 * Lynch, Stockmeyer 1988).
 */
export const packet = episodic({
  name: 'packet',
  about: 'delays, loses, duplicates and reorders packets between nodes',
  parameters,
  scope: 'links',
  permits: ({ kinds }) => kinds.map((kind) => REQUIRED_MODELS[kind]!).reduce(combineModels, BENIGN),
  uses: (): FaultKind[] => ['network/shape', 'network/unshape'],
  shapes: (values) => policyOf(values.kinds, values),
  episodes({ nodes, aim, random, calls, peers, clients }, values) {
    const { kinds, targets, duration, spread } = values;
    const targetsClients = values.between === 'clients';
    if (targetsClients && !clients)
      throw new UsageError('nemesis packet: between=clients: these nodes have no separate clients');
    feasibleChoices(kinds, nodes.length, () => (targetsClients ? 1 : 2), 'nemesis packet: kinds');
    const candidates = aim ?? nodes;
    const minNodes = aim === undefined && !targetsClients ? nodesForLinks : nodesForTarget;
    const feasibleTargets = feasibleChoices(targets, candidates.length, minNodes, 'nemesis packet: targets');
    return {
      *episode() {
        const chosenKinds = random.shuffle(kinds).slice(0, random.between(1, kinds.length));
        const policy = policyOf(chosenKinds, values);
        const victims = drawTargets(random.pick(feasibleTargets), candidates.length, candidates, [], random);
        const links = targetsClients
          ? linksOf([CLIENTS], [...victims, CLIENTS])
          : linksOf(victims, nodes).filter((link) => isTargetLink({ peers }, link));
        const oneCall =
          kinds.includes('delay') && calls && aimAtOneCall(calls, links, ['slow-request', 'slow-response']);
        yield { kind: 'network/shape', links, policy, ...oneCall };
        yield { wait: lasting(random, { duration, spread }) };
        yield { kind: 'network/unshape', links };
      },
    };
  },
});

/** Combines the given kinds of fault into one link policy. */
function policyOf(
  kinds: readonly string[],
  { delay, loss, duplicate, reorder }: ParameterValues<typeof parameters>,
): Partial<LinkPolicy> {
  const policies: Readonly<Record<string, Partial<LinkPolicy>>> = {
    delay: { latency: { base: Math.floor(delay / 2), tail: Math.ceil(delay / 2) } },
    loss: { loss },
    duplicate: { duplicate },
    reorder: { reorder },
  };
  return Object.assign({}, ...kinds.map((kind) => policies[kind])) as Partial<LinkPolicy>;
}

/** The minimum number of nodes for which a target includes any link. */
export function nodesForLinks(target: string): number {
  return target === 'minority' ? 3 : 2;
}

/** Returns the directed links that begin or end at any of the `victims`. */
function linksOf(victims: readonly NodeId[], nodes: readonly NodeId[]): Link[] {
  return nodes.flatMap((from) =>
    nodes
      .filter((to) => to !== from && (victims.includes(from) || victims.includes(to)))
      .map((to): Link => [from, to]),
  );
}
