import { churn } from '../../../../nemeses/churn/churn.ts';
import { lag } from '../../../../nemeses/lag.ts';
import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { MILLISECOND, MINUTE } from '../../../core/world/nanos.ts';
import {
  drawEach,
  type FaultSetting,
  ifPermitted,
  member,
  milliseconds,
  type NemesisDraw,
} from './draw-faults.ts';
import { drawMembership } from './draw-membership.ts';

/** The ways to depose a leader that suit each other. A restart rebuilds a node's state from its log, which hides an earlier divergence. */
const CHURN = {
  partitions: { kinds: ['isolate'], early: 0.75 },
  delays: { kinds: ['pause', 'hang', 'hold', 'late', 'one-way', 'bridge', 'clock', 'maintenance'], early: 0 },
  crashes: { kinds: ['power-loss', 'vote', 'kill', 'hold'], early: 0 },
};

/** One series of leaders that lasts for the whole run. */
export function leaderChurn(style: keyof typeof CHURN): NemesisDraw {
  return (setting) => {
    const { model, timeLimit, random, operations } = setting;
    const isPermitted = (parameters: PlainParameters) => ifPermitted(churn, model, parameters).length > 0;
    const slow = isPermitted({ kinds: ['isolate'] }) ? ['links', 'disks'] : ['none'];
    const kinds = CHURN[style].kinds
      .filter(
        (kind) => isPermitted({ kinds: [kind], slow }) && (kind !== 'maintenance' || operations.length > 0),
      )
      // A clock jump lengthens the wait for a stuck cluster.
      .filter((kind) => kind !== 'clock' || random.chance(1 / 2));
    const pace = {
      interval: failovers(setting, 1 / 8),
      duration: milliseconds((2 * timeLimit) / MILLISECOND),
    };
    return ifPermitted(churn, model, { ...CHURN[style], kinds, slow, ...pace });
  };
}

const partitions: NemesisDraw = (setting) =>
  member('partition', setting, { ...pace(setting), flap: failovers(setting, 1 / 8, 1) });

const kills: NemesisDraw = (setting) =>
  member('kill', setting, { duration: failovers(setting, 1 / 16, 1), interval: failovers(setting, 2, 4) });

const powerLosses: NemesisDraw = (setting) =>
  member('disk', setting, {
    kinds: ['lose-unsynced', 'torn-write'],
    duration: failovers(setting, 1 / 16, 1),
    interval: failovers(setting, 2, 4),
  });

const pauses: NemesisDraw = (setting) =>
  member('pause', setting, {
    ...pace(setting),
    interval: failovers(setting, 2, 4),
    targets: ['leader', 'one', 'minority'],
  });

/** Wall clocks only: a clock that runs fast ends leases early by design. */
const clockSkew: NemesisDraw = (setting) =>
  member('clock', setting, {
    kinds: setting.random.chance(3 / 4) ? ['bump'] : ['bump', 'strobe'],
    targets: ['one', 'leader', 'majority', 'all'],
    bump: milliseconds(Math.floor(Math.min(setting.model.clockError ?? MINUTE, MINUTE) / MILLISECOND)),
    duration: failovers(setting, 1, 2),
    interval: failovers(setting, 1 / 4, 1),
  });

/** A random subset of the draws, each with its probability. */
function someOf(...draws: readonly (readonly [NemesisDraw, number])[]): NemesisDraw {
  return (setting) =>
    drawEach(
      draws.flatMap(([draw, probability]) => (setting.random.chance(probability) ? [draw] : [])),
      setting,
    );
}

/** Independent nemeses whose faults overlap, as in Jepsen's combined nemesis. */
export const mixedFaults = someOf(
  [partitions, 1],
  [partitions, 1 / 4],
  [kills, 1 / 2],
  [powerLosses, 1 / 4],
  [pauses, 1 / 2],
  [clockSkew, 1 / 2],
);

/** A lighter mix, beside a nemesis that needs a working cluster for much of the time. */
export const sideFaults = someOf([partitions, 1 / 2], [kills, 1 / 4], [pauses, 1 / 4]);

const changes =
  (isAimed: boolean): NemesisDraw =>
  (setting) =>
    drawMembership({ ...setting, changes: setting.members!, isAimed });

/** Routine membership changes, during independent faults. */
export const memberChanges: NemesisDraw = (setting) =>
  drawEach([changes(false), setting.random.chance(1 / 4) ? leaderChurn('partitions') : mixedFaults], setting);

/** Membership changes with partitions at their steps. Further partitions would undo those. */
export const memberSplits = someOf([changes(true), 1], [kills, 1 / 4]);

/** Partial partitions let an update overtake the updates that it depends on. */
const frequentPartitions: NemesisDraw = (setting) =>
  member('partition', setting, {
    ...pace(setting),
    kinds: setting.random.pick([
      ['random-halves', 'one'],
      ['bridge', 'ring'],
      ['random-halves', 'bridge', 'one-way'],
    ]),
    interval: failovers(setting, 1 / 4, 1),
  });

/** Partitions for most of the run, so that both sides accept conflicting writes, usually with skewed clocks. A restart tests that a node restores its versions. */
export const splitWrites = someOf([frequentPartitions, 1], [clockSkew, 3 / 4], [kills, 1 / 2]);

/** Nodes crash for good, after 20% to 60% of the run. */
export const lostMinority: NemesisDraw = (setting) =>
  member('kill', setting, {
    restart: false,
    targets: ['leader', 'minority'],
    interval: milliseconds((0.4 * setting.timeLimit) / MILLISECOND),
    duration: '0ms',
  });

/** A node misses some changes, and returns only after tombstones, sessions and buffers for it may have expired. */
export const longAbsence: NemesisDraw = (setting) =>
  ifPermitted(lag, setting.model, {
    kinds: [setting.random.pick(['partition', 'partition', 'partition', 'kill'])],
    behind: 100,
    idle: milliseconds(setting.idle / MILLISECOND),
    restart: 0,
    interruptions: ['none', 'kill-leader'],
    duration: milliseconds(setting.timeLimit / 6 / MILLISECOND),
    interval: milliseconds(setting.timeLimit / 4 / MILLISECOND),
  });

function pace(setting: FaultSetting): PlainParameters {
  return { duration: failovers(setting, 1, 2.5), interval: failovers(setting, 3 / 4, 2) };
}

/** Draws a time between two multiples of the failover time. */
function failovers({ random, failover }: FaultSetting, from: number, to = from): string {
  return milliseconds(logScale(random, from * failover, to * failover) / MILLISECOND);
}
