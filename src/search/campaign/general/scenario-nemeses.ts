// The nemeses of the scenarios that need more than a few lines.

import { TARGETS } from '../../../../nemeses/shared/targets.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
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
  withinModel,
} from './fault-setting.ts';
import { ingredient } from './ingredients.ts';
import { memberChanges } from './operator-tasks.ts';
import { isCluster, largestGroupOf, topologyAt } from './subject.ts';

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

/** Only elections and restarts depend on the size of the cluster, so a large cluster leaves the other recoveries to small clusters. */
export function recoveries(run: FaultSetting): NemesisSpec[] {
  const { test, deployment, nodes, avoided } = run;
  const isLarge = largestGroupOf(deployment, nodes) >= 5;
  const mayJoin =
    memberChanges('routine')(run).length > 0 && deployment.roles === undefined && isCluster(nodes);
  const of = [
    ...['vote', 'election', 'restart'],
    ...(isLarge ? [] : ['catch-up', 'snapshot', 'transfer', 'backlog']),
    ...(mayJoin && !isLarge ? ['join'] : []),
  ];
  const maintenance =
    test.operations?.length && !test.operations.some((name) => avoided.has(ingredient('operation', name)));
  const kinds = ['power-loss', 'kill', 'eio', 'stall'];
  return permitted('recoveries', run, { of, kinds, maintenance: Boolean(maintenance) });
}

/** A node falls behind, and then catches up. If the model or the avoided faults rule out restarts, the other nodes keep running. */
export function lag(interruptions: readonly string[]): NemesisDraw {
  return (run) => {
    const possible = interruptions.filter((name) => name !== 'maintenance' || run.test.operations?.length);
    const pace = { duration: time(run, 'recovery'), interval: time(run, 'pause') };
    return [{ interruptions: possible }, { interruptions: ['none'], restart: 0 }]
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

/**
 * Slow links to the clients keep more requests in flight. Resets of only one link leave the damage on the other connections, which a
 * reset of all links would repair.
 */
export function linksUnderLoad(run: FaultSetting): NemesisSpec[] {
  const { random, deployment, nodes, timeLimit } = run;
  const how = random.pick(['healthy', 'healthy', 'slow clients', 'one link']);
  if (how === 'healthy') return [];
  if (how === 'slow clients')
    return withinModel('packet', run, {
      between: 'clients',
      kinds: ['delay'],
      targets: ['all'],
      delay: failovers(run, 1 / 64, 1 / 8),
      interval: time(run, 'brief'),
      duration: milliseconds(timeLimit),
    });
  const between = random.shuffle(random.pick(topologyAt(deployment, nodes)).nodes).slice(0, 2);
  if (between.length < 2) return [];
  return withinModel('reconnect', run, { interval: failovers(run, 1 / 8, 1 / 2), duration: '0ms' }).map(
    ({ name, parameters }) => ({ name, parameters: { ...parameters, between: between.join('/') } }),
  );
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
