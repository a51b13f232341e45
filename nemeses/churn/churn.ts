import { UsageError } from '../../src/core/errors/usage-error.ts';
import type { FaultKind } from '../../src/core/faults/fault.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import type { Parameters } from '../../src/core/world/parameters.ts';
import { BENIGN, combineModels, type SystemModel } from '../../src/core/world/system-model.ts';
import { ClusterView } from '../shared/cluster-view.ts';
import { episodic } from '../shared/episodes.ts';
import { PACE } from '../shared/pace.ts';
import { feasibleChoices } from '../shared/targets.ts';
import { Series } from './series.ts';
import { STRIKES } from './strikes.ts';

const parameters = {
  kinds: {
    type: 'choices',
    of: Object.keys(STRIKES),
    default: Object.keys(STRIKES).filter((kind) => kind !== 'clock' && kind !== 'maintenance'),
    about: 'how a leader is deposed',
  },
  early: {
    type: 'probability',
    default: 0.3,
    about: 'probability that a series begins by isolating leaders before they commit anything',
  },
  slow: {
    type: 'choices',
    of: ['links', 'disks', 'none'],
    default: ['links', 'disks'],
    about: 'which parts are slowed down to a few percent of the failover time',
  },
  ...PACE,
  interval: { ...PACE.interval, default: SECOND / 2 },
  duration: { ...PACE.duration, default: 20 * SECOND },
} as const satisfies Parameters;

const SLOW_FAULTS: Readonly<Record<string, readonly FaultKind[]>> = {
  links: ['network/shape', 'network/unshape'],
  disks: ['disk/slow', 'disk/heal'],
  none: [],
};

/**
 * Deposes one leader after another, and releases each only as its successor is struck. Logs then diverge repeatedly, as in Figures 7
 * and 8 of the Raft paper (Ongaro and Ousterhout 2014). Independent faults rarely achieve that, since the cluster heals between them.
 */
export const churn = episodic({
  name: 'churn',
  about: 'deposes successive leaders without healing in between, on slow links and disks',
  parameters,
  scope: 'group',
  permits: ({ kinds, slow }) =>
    kinds.reduce<SystemModel>((model, kind) => combineModels(model, { ...BENIGN, ...STRIKES[kind]!.needs }), {
      ...BENIGN,
      network: 'fair-loss',
      ...(slow.some((part) => part !== 'none') && { timing: 'partially-synchronous' }),
    }),
  uses: ({ kinds, slow }): FaultKind[] => [
    'network/cut',
    'network/heal',
    ...kinds.flatMap((kind) => STRIKES[kind]!.uses ?? []),
    ...slow.flatMap((part) => SLOW_FAULTS[part]!),
  ],
  shapes: ({ kinds, slow }) =>
    slow.includes('links') || kinds.some((kind) => STRIKES[kind]!.uses?.includes('network/shape'))
      ? { latency: { base: 1, tail: 1 } }
      : {},
  ignoresBursts: () => true,
  episodes(options, values) {
    if (options.group?.mayHaveLeader === false)
      throw new UsageError('nemesis churn: needs a role with leader: true');
    const nodes = options.aim ?? options.nodes;
    feasibleChoices(values.kinds, nodes.length, () => 2, 'nemesis churn: kinds');
    const cluster = new ClusterView({ ...options, nodes });
    const series = new Series(cluster, values);
    return { observe: cluster.processes.observe, episode: () => series.play() };
  },
});
