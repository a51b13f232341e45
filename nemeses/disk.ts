import { UsageError } from '../src/core/errors/usage-error.ts';
import type { NodeId } from '../src/core/faults/fault.ts';
import { MILLISECOND, type Nanos, SECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { BENIGN, combineModels } from '../src/core/world/system-model.ts';
import { minority } from '../src/core/world/topology.ts';
import { DISK_FAULTS, type DiskFaultDefinition, type Strength } from './disk-faults.ts';
import type { NemesisOptions } from './nemesis.ts';
import { type Episodes, episodic } from './shared/episodes.ts';
import { lasting, PACE } from './shared/pace.ts';
import { trackProcesses } from './shared/processes.ts';
import type { Move, Script } from './shared/script.ts';
import { drawTargets, feasibleChoices, nodesForTarget, TARGETS } from './shared/targets.ts';

const parameters = {
  kinds: {
    type: 'choices',
    of: Object.keys(DISK_FAULTS),
    default: Object.keys(DISK_FAULTS).filter((kind) => DISK_FAULTS[kind]!.type !== 'corruption'),
    about: 'power losses, I/O errors, full and slow disks; corruption only if it is named',
  },
  targets: {
    type: 'choices',
    of: TARGETS,
    default: TARGETS,
    about: "which nodes' disks; by default, corruption stays within one minority",
  },
  ...PACE,
  eio: { type: 'probability', default: 0.2, about: 'probability that a write or sync fails' },
  share: {
    type: 'probability',
    default: 1 as number,
    omitsDefault: true,
    about: "below 1: only syncs fail, in this share of a traced program's files",
  },
  slow: {
    type: 'duration',
    default: 100 * MILLISECOND,
    about: 'how much longer a sync takes; it varies by `spread` too',
  },
  overlap: {
    type: 'probability',
    default: 0.5,
    about: 'probability that a power loss and an error, a full disk or a slow disk coincide',
  },
  files: { type: 'text', default: '', about: 'the data files to corrupt, as a glob or a part of their path' },
} as const satisfies Parameters;

/** An overlap makes an episode at most this much longer, so that it still ends within the quiet period of a swarm. */
const MAX_OVERLAP: Nanos = SECOND;

/**
 * Injects disk faults. The crash-recovery model assumes stable storage, which keeps exactly the synced data. Power losses are
 * within that model, as is a process that exits after an error and restarts. Corrupting synced data is not, since the node may
 * then contradict itself, so corruption needs a Byzantine model and is not among the defaults.
 */
export const disk = episodic({
  name: 'disk',
  about: 'loses unsynced data, tears writes, fails, fills up, slows down or corrupts disks',
  parameters,
  permits: ({ kinds }) => kinds.map((kind) => DISK_FAULTS[kind]!.needs).reduce(combineModels, BENIGN),
  uses: ({ kinds }) => kinds.flatMap((kind) => [...DISK_FAULTS[kind]!.uses, ...DISK_FAULTS[kind]!.repair]),
  episodes: diskEpisodes,
});

function diskEpisodes(options: NemesisOptions, values: ParameterValues<typeof parameters>): Episodes {
  const { mayFail: nodes, primaries, random, group } = options;
  const { kinds, targets, duration, spread, eio, share, slow, overlap, files } = values;
  const feasibleTargets = feasibleChoices(targets, nodes.length, nodesForTarget, 'nemesis disk: targets');
  const troubles = feasibleChoices(kinds, nodes.length, () => 1, 'nemesis disk: kinds')
    .map((kind) => DISK_FAULTS[kind]!)
    .filter(({ type }) => type !== 'corruption' || group?.tolerates !== 0 || targets.length < TARGETS.length);
  if (troubles.length === 0)
    throw new UsageError(
      'nemesis disk: corruption needs a role that tolerates the loss of a node, or explicit targets',
    );
  const processes = trackProcesses();
  // These choices use a separate stream, so that they do not change a seed's times and targets.
  const extraRandom = random.fork('harsh');
  const corruptibleCount = group?.tolerates ?? Math.max(1, minority((options.aim ?? options.nodes).length));
  const corruptible =
    targets.length === TARGETS.length ? extraRandom.shuffle(nodes).slice(0, corruptibleCount) : nodes;

  const strength = (stream: RandomStream): Strength => ({
    eio,
    share,
    files,
    slow: spread === 1 ? slow : lasting(stream, { duration: slow, spread }),
    partial: () => (extraRandom.chance(0.75) ? 'subset' : 'prefix'),
  });

  /** Injects the fault on the chosen nodes that are up, and returns those nodes. */
  function* inject(
    trouble: DiskFaultDefinition,
    chosen: readonly NodeId[],
    stream: RandomStream,
  ): Generator<Move, NodeId[], Nanos> {
    const victims: NodeId[] = [];
    for (const node of chosen) {
      if (!processes.isUp(node)) continue;
      victims.push(node);
      for (const fault of trouble.harm(node, strength(stream), stream)) yield fault;
    }
    return victims;
  }

  function* repair({ type, repair: repairs }: DiskFaultDefinition, victims: readonly NodeId[]): Script {
    // Restart a process that died of a disk error, but not one that another nemesis has killed since.
    for (const node of victims)
      for (const kind of repairs)
        if (kind !== 'process/start' || type !== 'condition' || processes.isUp(node)) yield { kind, node };
  }

  /** Chooses a fault to overlap with this fault, if any. A power loss pairs with a condition (errors, a full disk or a slow disk). */
  function partnerOf({ type }: DiskFaultDefinition): DiskFaultDefinition | null {
    const candidates = troubles.filter((other) => other.type !== type && other.type !== 'corruption');
    return type !== 'corruption' && candidates.length > 0 && extraRandom.chance(overlap)
      ? extraRandom.pick(candidates)
      : null;
  }

  return {
    observe: processes.observe,
    *episode() {
      const trouble = random.pick(troubles);
      const up = (trouble.type === 'corruption' ? corruptible : nodes).filter(processes.isUp);
      const victims = yield* inject(
        trouble,
        drawTargets(random.pick(feasibleTargets), nodes.length, up, primaries(), random),
        random,
      );
      const lasts = lasting(random, { duration, spread });
      const partner = partnerOf(trouble);
      const overlapTime = () =>
        Math.floor(Math.min(lasts, MAX_OVERLAP) * (0.25 + 0.75 * extraRandom.float()));
      if (partner?.type === 'power loss') {
        // The power fails while the disk is slow, full or failing.
        yield { wait: overlapTime() };
        const down = yield* inject(partner, victims, extraRandom);
        yield { wait: lasts };
        yield* repair(trouble, victims);
        yield* repair(partner, down);
        return;
      }
      yield { wait: lasts };
      if (partner === null) return yield* repair(trouble, victims);
      // The node recovers on a disk that is slow, full or failing.
      for (const node of victims)
        for (const fault of partner.harm(node, strength(extraRandom), extraRandom)) yield fault;
      yield* repair(trouble, victims);
      yield { wait: overlapTime() };
      yield* repair(partner, victims);
    },
  };
}
