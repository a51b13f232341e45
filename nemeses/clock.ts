import { UsageError } from '../src/core/errors/usage-error.ts';
import type { Fault, FaultKind, NodeId } from '../src/core/faults/fault.ts';
import { logScale } from '../src/core/world/log-scale.ts';
import { HOUR, MILLISECOND, type Nanos, SECOND } from '../src/core/world/nanos.ts';
import type { Parameters } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { BENIGN } from '../src/core/world/system-model.ts';
import { episodic } from './shared/episodes.ts';
import { lasting, PACE } from './shared/pace.ts';
import { drawTargets, feasibleChoices, nodesForTarget, TARGETS } from './shared/targets.ts';

/** The maximum drift of a healthy quartz clock in ppm, which Spanner also assumes (Corbett et al. 2012, section 3). */
export const HEALTHY_DRIFT_PPM = 200;

const KINDS: Readonly<Record<string, FaultKind>> = {
  bump: 'clock/step',
  strobe: 'clock/strobe',
  drift: 'clock/drift',
  hours: 'clock/step',
};

/** Offsets that come from misconfiguration: daylight saving time, AM/PM, a wrong date. */
const WHOLE_HOURS: readonly Nanos[] = [HOUR, 2 * HOUR, 12 * HOUR, 24 * HOUR, 7 * 24 * HOUR];

const parameters = {
  kinds: {
    type: 'choices',
    of: Object.keys(KINDS),
    default: Object.keys(KINDS).filter((kind) => kind !== 'hours'),
    about:
      'a jump of the wall clock, a wall clock that jumps back and forth, clocks and timers that run fast or slow, a wall ' +
      'clock that is wrong by whole hours or days',
  },
  targets: {
    type: 'choices',
    of: TARGETS,
    default: TARGETS,
    about: "which nodes' clocks to skew, each by a different amount",
  },
  ...PACE,
  bump: {
    type: 'duration',
    default: 60 * SECOND,
    about: 'the largest jump, forward or back; sizes are log-uniform from 1ms',
  },
  strobe: {
    type: 'duration',
    default: 1 * SECOND,
    about: 'the largest jump of a strobe; also log-uniform',
  },
  drift: {
    type: 'integer',
    default: 50_000,
    min: 1,
    max: 500_000,
    about: 'the largest drift, fast or slow, in parts per million; a healthy clock drifts by up to 200',
  },
} as const satisfies Parameters;

/**
 * Injects clock faults, and resets the clocks after each, which is also a jump. A jump needs a model whose `clockError` covers
 * it, or an asynchronous model, which trusts no clock. A drift up to `HEALTHY_DRIFT_PPM` is within partial synchrony, and a larger
 * drift needs an asynchronous model.
 */
export const clock = episodic({
  name: 'clock',
  about: 'bumps, strobes and drifts clocks, then resets them',
  parameters,
  permits: ({ kinds, bump, strobe, drift }) => {
    const isHealthyDrift = !kinds.includes('drift') || drift <= HEALTHY_DRIFT_PPM;
    const clockError = Math.max(
      kinds.includes('bump') ? bump : 0,
      kinds.includes('strobe') ? strobe : 0,
      kinds.includes('hours') ? WHOLE_HOURS.at(-1)! : 0,
    );
    const timing = isHealthyDrift ? 'partially-synchronous' : 'asynchronous';
    return { ...BENIGN, timing, ...(clockError > 0 ? { clockError } : {}) };
  },
  uses: ({ kinds }): FaultKind[] => [...kinds.map((kind) => KINDS[kind]!), 'clock/reset'],
  episodes(
    { mayFail: nodes, primaries, random, model },
    { kinds, targets, duration, spread, bump, strobe, drift },
  ) {
    const feasibleTargets = feasibleChoices(targets, nodes.length, nodesForTarget, 'nemesis clock: targets');
    const feasibleKinds = feasibleChoices(kinds, nodes.length, () => 1, 'nemesis clock: kinds');
    if (bump < MILLISECOND) throw new UsageError('nemesis clock: bump must be at least 1ms');
    if (strobe < MILLISECOND) throw new UsageError('nemesis clock: strobe must be at least 1ms');

    const fault = (kind: string, node: NodeId, lasts: number): Fault => {
      if (kind === 'bump') return { kind: 'clock/step', node, by: randomSigned(random, MILLISECOND, bump) };
      if (kind === 'hours')
        return { kind: 'clock/step', node, by: random.pick(WHOLE_HOURS) * random.pick([1, -1]) };
      if (kind === 'drift') return { kind: 'clock/drift', node, ppm: randomSigned(random, 1, drift) };
      const period = logScale(random, MILLISECOND, SECOND);
      return { kind: 'clock/strobe', node, by: randomSigned(random, MILLISECOND, strobe), period, lasts };
    };
    // Reset a drifting clock before its offset exceeds the model's bound.
    const maxDriftDuration = Math.floor(((model.clockError ?? Number.POSITIVE_INFINITY) * 1e6) / drift);
    return {
      *episode() {
        const kind = random.pick(feasibleKinds);
        const victims = drawTargets(random.pick(feasibleTargets), nodes.length, nodes, primaries(), random);
        const lasts =
          kind === 'drift'
            ? Math.min(lasting(random, { duration, spread }), maxDriftDuration)
            : lasting(random, { duration, spread });
        for (const node of victims) yield fault(kind, node, lasts);
        yield { wait: lasts };
        for (const node of victims) yield { kind: 'clock/reset', node };
      },
    };
  },
});

function randomSigned(random: RandomStream, from: number, to: number): number {
  const size = logScale(random, from, to);
  return random.chance(0.5) ? size : -size;
}
