import { lag } from '../../../../nemeses/lag.ts';
import { maintenance } from '../../../../nemeses/maintenance.ts';
import type { Nemesis } from '../../../../nemeses/nemesis.ts';
import { reconnect } from '../../../../nemeses/reconnect.ts';
import { TARGETS } from '../../../../nemeses/shared/targets.ts';
import { permittedSiteKinds, sites } from '../../../../nemeses/sites.ts';
import { drawSwarm } from '../../../../nemeses/swarm-draw.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import {
  type PlainParameters,
  plainParameters,
  readPlainParameters,
} from '../../../core/spec/plain-parameters.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { MemberChanges } from '../../../core/world/process-deployment.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { beyond, type SystemModel } from '../../../core/world/system-model.ts';
import { isCluster } from './cluster.ts';

/** The facts about a run that its nemeses depend on. */
export interface FaultSetting {
  readonly random: RandomStream;
  readonly timeLimit: Nanos;
  readonly nodes: number;
  readonly model: SystemModel;
  readonly beyondModel: boolean;
  /** The names of the system's maintenance operations. */
  readonly operations: readonly string[];
  /** The operations that cannot succeed on this number of nodes. */
  readonly impossible: readonly string[];
  /** The files that may be corrupted, as `System.checksummedFiles` names them. */
  readonly files: string | undefined;
  /** The factor by which this system's faults must last longer than usual. */
  readonly slowness: number;
  readonly failover: Nanos;
  /** How long the clients may be idle, in addition to `timeLimit`. */
  readonly idle: Nanos;
  readonly members: MemberChanges | undefined;
  /** False for the built-in clients, which never repeat a request. */
  readonly mayRetry: boolean;
}

/** Draws some of the nemeses of a run. Returns none if the system's model or the number of nodes rules them out. */
export type NemesisDraw = (setting: FaultSetting) => NemesisSpec[];

/** The times from which all faults and intervals are drawn, in ms. */
const TIMES = {
  instant: 10,
  brief: 100,
  /** The usual interval between two faults. */
  pause: 800,
  /** Enough to restart or to elect a leader, and then to acknowledge something. */
  recovery: 1_600,
  long: 4_000,
  /** Outlasts every usual timeout. */
  longest: 8_000,
};

/** Peers restore what one node loses, so all nodes lose power at once. That is worst just after a response. */
const POWER_LOSS = { kinds: ['lose-unsynced', 'torn-write'], targets: ['all'], on: ['response'] };

const powerLosses: NemesisDraw = (setting) =>
  member('disk', setting, { ...crashPace(setting), ...POWER_LOSS });

const kills: NemesisDraw = (setting) => member('kill', setting, crashPace(setting));

const slowDisk: NemesisDraw = (setting) =>
  member('disk', setting, { ...delayPace(setting), kinds: ['slow'], slow: time(setting, 'instant', 'long') });

/** If every file fails, the log fails first, and the server stops before it meets any other error. So only a share of them does. */
const diskErrors: NemesisDraw = (setting) => {
  const share = () => setting.random.pick([0.125, 0.25, 0.5, 1]);
  return member('disk', setting, {
    ...delayPace(setting),
    kinds: ['eio', 'enospc'],
    eio: share(),
    share: share(),
  });
};

/** These faults mask each other: a disk error excuses an exit, and a power loss may cause a documented loss that hides later losses. */
const SITE_KINDS = [
  ['power-loss'],
  ['kill'],
  ['kill', 'stall', 'power-loss'],
  ['eio', 'enospc', 'power-loss'],
];

const LOST_RESPONSES = { kind: 'lost-responses', between: ['clients'], interval: '500ms' };

/** Draws nemeses whose faults overlap. Some runs also lose responses or get a milder nemesis, unless that would undo the faults of `churn` or disturb an idle cluster. */
export function drawNemeses(draws: readonly NemesisDraw[], setting: FaultSetting): NemesisSpec[] {
  const nemeses = drawEach(draws, setting);
  if (setting.idle > 0 || nemeses.some(({ name }) => name === 'churn')) return nemeses;
  if (setting.mayRetry && setting.random.fork('responses').chance(1 / 3))
    nemeses.push(...ifPermitted(reconnect, setting.model, LOST_RESPONSES));
  const extra = { ...setting, random: setting.random.fork('extra') };
  const name = extra.random.pick(['packet', 'reconnect', 'clock', 'pause']);
  if (!extra.random.chance(1 / 4) || nemeses.some((other) => other.name === name)) return nemeses;
  // A clock that runs fast ends leases early by design.
  const kinds = name === 'clock' ? { kinds: ['bump', 'strobe'] } : {};
  const duration = time(extra, 'brief', 'recovery');
  return [...nemeses, ...member(name, extra, { duration, interval: time(extra, 'recovery'), ...kinds })];
}

/** One or two kinds of crash or disk fault, at random times. */
export const randomFaults: NemesisDraw = (setting) => {
  const { random } = setting;
  const interruptions = [powerLosses, kills];
  const draws = new Set([random.pick([...interruptions, slowDisk, diskErrors]), random.pick(interruptions)]);
  return drawEach([...draws], setting);
};

/** In half of the runs, a brief power loss of all nodes. A nemesis waits 0.5 to 1.5 intervals, so it comes after 30% to 90% of the run. */
export const outage: NemesisDraw = (setting) => {
  if (setting.random.chance(1 / 2)) return [];
  const interval = milliseconds((0.6 * setting.timeLimit) / MILLISECOND);
  return member('disk', setting, { duration: milliseconds(TIMES.instant), interval, ...POWER_LOSS });
};

/** A slow disk. In a cluster the leader's syncs hang, while it still responds to requests that need no sync. */
export const slowNode: NemesisDraw = (setting) => {
  if (!isCluster(setting.nodes)) return slowDisk(setting);
  return member('disk', setting, {
    ...delayPace(setting),
    kinds: ['slow'],
    slow: time(setting, 'long', 'longest'),
    targets: ['leader'],
    interval: time(setting, 'recovery'),
  });
};

/** With all targets, the nemesis keeps to one minority. The majority carries on, so there is no recovery to wait for. */
export const corruption: NemesisDraw = (setting) =>
  member('disk', setting, {
    duration: time(setting, 'instant', 'pause'),
    interval: time(setting, 'pause'),
    kinds: ['bit-flip', 'truncate'],
    targets: [...TARGETS],
    files: setting.files ?? '',
  });

/** A node falls behind, and then catches up. */
export function laggingNode(catchUp: 'interrupted' | 'uninterrupted'): NemesisDraw {
  return (setting) => {
    const all = [
      'kill-leader',
      'kill-node',
      'rotate',
      ...(setting.operations.length > 0 ? ['maintenance'] : []),
    ];
    return ifPermitted(lag, setting.model, {
      interruptions: catchUp === 'interrupted' ? all : ['none'],
      duration: time(setting, 'recovery'),
      interval: time(setting, 'pause'),
    });
  };
}

/** A maintenance operation fails with a disk error, and is retried. */
export const retries: NemesisDraw = (setting) =>
  ifPermitted(maintenance, setting.model, {
    kinds: ['retry'],
    ...(setting.impossible.length > 0 && {
      operations: setting.operations.filter((name) => !setting.impossible.includes(name)).join('+'),
    }),
    duration: time(setting, 'recovery', 'long'),
    interval: time(setting, 'brief', 'pause'),
  });

/** The `sites` nemesis. A run with other faults needs a working cluster, so it should repeat a trial only seldom. */
export function trialsAtSites(repeats: 'often' | 'seldom', faults?: readonly string[]): NemesisDraw {
  return (setting) => {
    const permitted = permittedSiteKinds(setting.model);
    const kinds = (faults ?? setting.random.pick(SITE_KINDS)).filter((kind) => permitted.includes(kind));
    const interval = time(setting, repeats === 'often' ? 'pause' : 'long');
    const parameters = { kinds, interval, longest: time(setting, 'longest') };
    return kinds.length === 0 ? [] : [{ name: sites.name, parameters }];
  };
}

/**
 * Maintenance operations, each with a nemesis and a pace of its own, so that they overlap. Most rare sites are in these operations,
 * but they often undo the damage of a nemesis that runs operations itself. A server with more operations runs a smaller share of them.
 */
export function maintenanceOf(amount: 'few' | 'some' | 'most'): NemesisDraw {
  const limit = { few: 1, some: 4, most: 16 }[amount];
  return (setting) =>
    setting.operations
      .filter(() => setting.random.chance(limit / (limit + setting.operations.length)))
      .map((name) => {
        const interval = time(setting, 'brief', 'recovery');
        return { name: maintenance.name, parameters: { kinds: ['operation'], operations: name, interval } };
      })
      .filter(({ parameters }) => !setting.impossible.includes(parameters.operations));
}

/** Graceful restarts, in every run or in one of four. */
export function restarts(frequency: 'often' | 'seldom'): NemesisDraw {
  return (setting) => {
    const isOften = frequency === 'often';
    if (setting.model.nodes === 'crash-stop' || !(isOften || setting.random.chance(1 / 4))) return [];
    const interval = time(setting, isOften ? 'pause' : 'recovery');
    return [{ name: maintenance.name, parameters: { kinds: ['restart'], interval } }];
  };
}

export function drawEach(draws: readonly NemesisDraw[], setting: FaultSetting): NemesisSpec[] {
  return draws.flatMap((draw, i) => draw({ ...setting, random: setting.random.fork(`${i}`) }));
}

/** A nemesis with the parameters of a swarm and these changes. */
export function member(name: string, setting: FaultSetting, changes: PlainParameters): NemesisSpec[] {
  const { random, nodes, model, beyondModel } = setting;
  const swarm = { random: random.fork('swarm'), nodes, mayFail: nodes, mayLie: 0, clients: true, model };
  return drawSwarm([name], swarm).members.flatMap(({ nemesis, parameters }) => {
    const drawn = plainParameters(nemesis.parameters, parameters);
    // A server that must not restart keeps the swarm's targets, which spare a majority.
    const changed = drawn.restart === false ? drawn : { ...drawn, ...changes };
    return beyondModel ? [{ name, parameters: changed }] : ifPermitted(nemesis, model, changed);
  });
}

export function ifPermitted(
  nemesis: Nemesis,
  model: SystemModel,
  parameters: PlainParameters,
): NemesisSpec[] {
  const { name } = nemesis;
  const { on: _, ...own } = parameters;
  const needs = nemesis.permits(readPlainParameters(nemesis.parameters, own, name));
  return beyond(model, needs).length === 0 ? [{ name, parameters }] : [];
}

function crashPace(setting: FaultSetting): PlainParameters {
  return { duration: time(setting, 'instant', 'recovery'), interval: time(setting, 'recovery') };
}

function delayPace(setting: FaultSetting): PlainParameters {
  return { duration: time(setting, 'pause', 'long'), interval: time(setting, 'pause') };
}

/** Draws a time between two of `TIMES`, lengthened for a slow system. */
function time({ random, slowness }: FaultSetting, from: keyof typeof TIMES, to = from): string {
  return milliseconds(slowness * logScale(random, TIMES[from], TIMES[to]));
}

export function milliseconds(time: number): string {
  return `${Math.round(time)}ms`;
}
