// The nemeses of the scenarios that need more than a few lines.

import { TARGETS } from '../../../../nemeses/shared/targets.ts';
import { MINUTE } from '../../../core/world/nanos.ts';
import { rolesIn } from '../../../core/world/topology.ts';
import {
  type FaultSetting,
  failovers,
  inTurn,
  isPacedFor,
  milliseconds,
  type NemesisDraw,
  permitted,
  time,
  varied,
} from './fault-setting.ts';

/** One series of leaders that lasts for the whole run. */
export function churn(early: number, strikes: readonly string[]): NemesisDraw {
  return (run) => {
    // A clock jump may add to a jump of the fault type `clock skew`.
    const mayJump = (run.model.clockError ?? Number.POSITIVE_INFINITY) >= 2 * MINUTE;
    const kinds = strikes.filter(
      (kind) => (kind !== 'clock' || mayJump) && (kind !== 'maintenance' || run.test.operations?.length),
    );
    const pace = { interval: failovers(run, 1 / 8), duration: milliseconds(2 * run.timeLimit) };
    return [['links', 'disks'], ['none']]
      .flatMap((slow) => permitted('churn', run, { kinds, early, slow, ...pace }))
      .slice(0, 1);
  };
}

/** A node falls behind, and then catches up. */
export function lag(catchUp: 'interrupted' | 'uninterrupted'): NemesisDraw {
  return (run) => {
    const crashes = ['kill-leader', 'kill-node', 'rotate'];
    const all = run.test.operations?.length ? [...crashes, 'maintenance'] : crashes;
    const choices = catchUp === 'interrupted' ? [all, crashes] : [['none']];
    const pace = { duration: time(run, 'recovery'), interval: time(run, 'pause') };
    return [...choices.map((interruptions) => ({ interruptions })), { interruptions: ['none'], restart: 0 }]
      .flatMap((choice) =>
        permitted('lag', run, { kinds: ['partition', 'pause', 'kill'], ...choice, ...pace }),
      )
      .slice(0, 1);
  };
}

/** A trial is repeated after `interval`. */
export function trialsAtSites(interval: 'pause' | 'long', ...alternatives: string[][]): NemesisDraw {
  return inTurn(
    ...alternatives.map(
      (kinds) => (run: FaultSetting) =>
        permitted('sites', run, { kinds, interval: time(run, interval), longest: time(run, 'longest') }),
    ),
  );
}

/** Requests pile up at a paused leader, which handles them when it has a successor. */
export function pausedLeaders(run: FaultSetting) {
  if (run.deployment.leads === undefined) return [];
  const pacedRoles = rolesIn(
    run.test.topology.filter((group) => group.mayHaveLeader && isPacedFor(group, run)),
  );
  const pace = { interval: failovers(run, 1 / 4, 1), duration: failovers(run, 1.25, 2) };
  return permitted('pause', { ...run, pacedRoles }, { targets: ['leader'], ...pace });
}

/** Each series has a single leader, and ends as soon as its successor serves. */
export function deposedLeaders(run: FaultSetting) {
  const pace = { interval: failovers(run, 1 / 4, 1), duration: '0ms' };
  return permitted('churn', run, { kinds: ['pause', 'isolate', 'kill'], early: 0, slow: ['none'], ...pace });
}

/** A node misses some changes, and returns only after tombstones, sessions and buffers for it may have expired. */
export function absence(kind: string, interruptions: readonly string[]): NemesisDraw {
  return (run) =>
    permitted('lag', run, {
      kinds: [kind],
      behind: 100,
      idle: milliseconds(run.idle),
      restart: 0,
      interruptions,
      duration: milliseconds(run.timeLimit / 6),
      interval: milliseconds(run.timeLimit / 4),
    });
}

/** With all targets, the nemesis keeps to one minority. The majority carries on, so there is no recovery to wait for. */
export function corruption(run: FaultSetting) {
  const beyondModel = { ...run, model: { ...run.model, nodes: 'byzantine' } } as const;
  return varied('disk', beyondModel, {
    kinds: ['bit-flip', 'truncate'],
    targets: [...TARGETS],
    files: run.test.system.checksummedFiles!,
    duration: time(run, 'instant', 'pause'),
    interval: time(run, 'pause'),
  });
}
