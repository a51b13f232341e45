import type { FaultKind, Link, NodeId } from '../src/core/faults/fault.ts';
import type { LinkPolicy } from '../src/core/faults/link.ts';
import { MILLISECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import { BENIGN, type SystemModel, wilder } from '../src/core/world/system-model.ts';
import { episodic } from './shared/episodes.ts';
import { lasting, PACE } from './shared/pace.ts';
import { drawTargets, feasible, nodesForTarget } from './shared/targets.ts';

const LATE: SystemModel = { ...BENIGN, timing: 'partially-synchronous' };
const LOSSY: SystemModel = { ...BENIGN, network: 'fair-loss' };

/** Models that permit each kind of trouble: a held-back packet is both out of order and late. */
const NEEDS: Readonly<Record<string, SystemModel>> = {
  delay: LATE,
  loss: LOSSY,
  duplicate: LOSSY,
  reorder: wilder(LOSSY, LATE),
};

const parameters = {
  kinds: {
    type: 'choices',
    of: Object.keys(NEEDS),
    default: Object.keys(NEEDS),
    about: 'the possible effects on packets; each fault combines a random subset',
  },
  targets: {
    type: 'choices',
    of: ['all', 'one', 'minority'],
    default: ['all', 'one', 'minority'],
    about: 'which links, in both directions: those of all nodes, one node or a minority',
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
 * Makes links between nodes bad but not dead. Lost, repeated and reordered packets are what fair-loss links may do. A
 * late packet breaks the bound of a synchronous system; as everything is healed in the end, the bound holds from some
 * time on, which is partial synchrony (Dwork, Lynch, Stockmeyer 1988), however long the delay.
 */
export const packet = episodic({
  name: 'packet',
  about: 'delays, loses, duplicates and reorders packets between nodes',
  parameters,
  permits: ({ kinds }) => kinds.map((kind) => NEEDS[kind]!).reduce(wilder, BENIGN),
  uses: (): FaultKind[] => ['network/shape', 'network/unshape'],
  shapes: (values) => policyOf(values.kinds, values),
  episodes({ nodes, aim, random }, values) {
    const { kinds, targets, duration, spread } = values;
    feasible(kinds, nodes.length, () => 2, 'nemesis packet: kinds');
    const whose = aim ?? nodes;
    const needs = aim === undefined ? nodesForLinks : nodesForTarget;
    const possible = feasible(targets, whose.length, needs, 'nemesis packet: targets');
    return {
      *episode() {
        const some = random.shuffle(kinds).slice(0, random.between(1, kinds.length));
        const policy = policyOf(some, values);
        const hit = drawTargets(random.pick(possible), whose.length, whose, [], random);
        const links = linksOf(hit, nodes);
        yield { kind: 'network/shape', links, policy };
        yield { wait: lasting(random, { duration, spread }) };
        yield { kind: 'network/unshape', links };
      },
    };
  },
});

/** All these kinds of trouble at once. */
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

/** The least number of nodes of which such a target names any links. */
export function nodesForLinks(target: string): number {
  return target === 'minority' ? 3 : 2;
}

/** The directed links that begin or end at one of `hit`. */
function linksOf(hit: readonly NodeId[], nodes: readonly NodeId[]): Link[] {
  return nodes.flatMap((from) =>
    nodes
      .filter((to) => to !== from && (hit.includes(from) || hit.includes(to)))
      .map((to): Link => [from, to]),
  );
}
