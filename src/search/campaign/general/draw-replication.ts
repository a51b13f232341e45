// The faults that need a cluster.

import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import { MINUTE } from '../../../core/world/nanos.ts';
import { rolesIn } from '../../../core/world/topology.ts';
import { isPacedFor } from './aim-at-roles.ts';
import { mayAcceptConflicts } from './cluster.ts';
import {
  type FaultSetting,
  failovers,
  inTurn,
  intervalIn,
  milliseconds,
  type NemesisDraw,
  permitted,
  time,
  varied,
  withinModel,
} from './fault-setting.ts';

/** One series of leaders that lasts for the whole run. */
function series(early: number, strikes: readonly string[]): NemesisDraw {
  return (setting) => {
    const { cell, model, timeLimit } = setting;
    // A clock jump may add to a jump of the family `clock skew`.
    const mayJump = (model.clockError ?? Number.POSITIVE_INFINITY) >= 2 * MINUTE;
    const kinds = strikes.filter(
      (kind) => (kind !== 'clock' || mayJump) && (kind !== 'maintenance' || cell.operations?.length),
    );
    const pace = { interval: failovers(setting, 1 / 8), duration: milliseconds(2 * timeLimit) };
    return [['links', 'disks'], ['none']]
      .flatMap((slow) => permitted('churn', setting, { kinds, early, slow, ...pace }))
      .slice(0, 1);
  };
}

/** The ways to depose a leader that suit each other. A restart rebuilds a node's state from its log, which hides an earlier divergence. */
export const churn: NemesisDraw = inTurn(
  series(0, ['pause', 'clock', 'maintenance']),
  series(0, ['power-loss', 'vote', 'kill', 'hold']),
  series(0.75, ['isolate']),
  series(0, ['hang', 'hold', 'late', 'one-way', 'bridge']),
);

export const partitions: NemesisDraw = (setting) => {
  const interval = intervalIn(setting);
  const isBetweenRoles = setting.cell.topology.length > 1 && !setting.isBroad && setting.random.chance(1 / 2);
  return isBetweenRoles ? cutsBetweenRoles(setting, interval) : cuts({ interval })(setting);
};

export const rolePartitions: NemesisDraw = (setting) => [
  ...cutsBetweenRoles(setting, failovers(setting, 3 / 4, 2)),
  ...responsesToRouters(setting),
];

/** A router may repeat a request that has taken effect. A partition rarely begins between a request and its response. */
function responsesToRouters(setting: FaultSetting): NemesisSpec[] {
  const { topology } = setting.cell;
  const routers = rolesIn(topology.filter(({ hasClients, storesData }) => hasClients && !storesData));
  const stores = rolesIn(topology.filter(({ storesData }) => storesData));
  const between = routers.flatMap((router) => stores.map((store) => `${store}/${router}`)).join('+');
  if (between === '' || setting.random.chance(1 / 2)) return [];
  return withinModel('reconnect', setting, {
    kind: 'lost-responses',
    interval: failovers(setting, 1 / 8),
  }).map(({ name, parameters }) => ({ name, parameters: { ...parameters, between } }));
}

/** Separates a group, its leader or another of its nodes from one other group. Successive runs take the pairs of roles in turn. */
function cutsBetweenRoles(setting: FaultSetting, interval: string): NemesisSpec[] {
  const {
    cell: { topology },
    random,
    turn,
  } = setting;
  const tested = topology.filter((group) => !group.isDependency && isPacedFor(group, setting));
  const pairs = [
    ...new Set(tested.flatMap((a) => topology.flatMap((b) => (a === b ? [] : `${a.role}/${b.role}`)))),
  ];
  if (pairs.length === 0) return [];
  return withinModel('partition', setting, {
    kinds: ['leader', 'one', 'halves', 'one-way'],
    mode: random.pick(['drop', 'reset']),
    duration: failovers(setting, 1, 2.5),
    interval,
  }).map(({ name, parameters }) => ({
    name,
    parameters: { ...parameters, between: pairs[turn % pairs.length]! },
  }));
}

/** Without a leader, both sides accept conflicting writes, and partial partitions let an update overtake its dependencies. */
export const frequentPartitions: NemesisDraw = (setting) => {
  if (!mayAcceptConflicts(setting)) return [];
  const shapes = [['bridge', 'ring'], ['random-halves', 'one'], ['bridge']];
  return inTurn(
    ...shapes.map((kinds) => cuts({ kinds, interval: failovers(setting, 1 / 4, 1) })),
    cuts({ interval: failovers(setting, 3 / 4, 2) }),
  )(setting);
};

function cuts(changes: PlainParameters): NemesisDraw {
  return (setting) =>
    varied('partition', setting, {
      duration: failovers(setting, 1, 2.5),
      flap: failovers(setting, 1 / 8, 1),
      ...changes,
    });
}

/** A node falls behind, and then catches up. */
export function lag(catchUp: 'interrupted' | 'uninterrupted'): NemesisDraw {
  return (setting) => {
    const crashes = ['kill-leader', 'kill-node', 'rotate'];
    const all = setting.cell.operations?.length ? [...crashes, 'maintenance'] : crashes;
    const choices = catchUp === 'interrupted' ? [all, crashes] : [['none']];
    const pace = { duration: time(setting, 'recovery'), interval: time(setting, 'pause') };
    return [...choices.map((interruptions) => ({ interruptions })), { interruptions: ['none'], restart: 0 }]
      .flatMap((choice) =>
        permitted('lag', setting, { kinds: ['partition', 'pause', 'kill'], ...choice, ...pace }),
      )
      .slice(0, 1);
  };
}

/** Nodes crash for good, after 20% to 60% of the run. */
export const lostMinority: NemesisDraw = (setting) =>
  permitted('kill', setting, {
    restart: false,
    targets: ['leader', 'minority'],
    interval: milliseconds(0.4 * setting.timeLimit),
    duration: '0ms',
  });

/** A node misses some changes, and returns only after tombstones, sessions and buffers for it may have expired. */
export const longAbsence: NemesisDraw = inTurn(
  absence('partition', ['none']),
  absence('partition', ['none', 'kill-leader']),
  absence('partition', ['kill-leader']),
  absence('kill', ['none', 'kill-leader']),
);

function absence(kind: string, interruptions: readonly string[]): NemesisDraw {
  return (setting) =>
    permitted('lag', setting, {
      kinds: [kind],
      behind: 100,
      idle: milliseconds(setting.idle),
      restart: 0,
      interruptions,
      duration: milliseconds(setting.timeLimit / 6),
      interval: milliseconds(setting.timeLimit / 4),
    });
}
