import { lag } from '../../../../nemeses/lag.ts';
import { maintenance } from '../../../../nemeses/maintenance.ts';
import { logScale } from '../../../../nemeses/shared/log-scale.ts';
import { drawSwarm } from '../../../../nemeses/swarm-draw.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import {
  type PlainParameters,
  plainParameters,
  readPlainParameters,
} from '../../../core/spec/plain-parameters.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { beyond, type SystemModel } from '../../../core/world/system-model.ts';
import type { Theme, Trouble } from './themes.ts';

export interface FaultSetting {
  readonly random: RandomStream;
  readonly theme: Theme;
  readonly nodes: number;
  readonly model: SystemModel;
  /** The names of the system's maintenance operations. */
  readonly operations: readonly string[];
  /** The files that may be corrupted, as `System.checksummedFiles` names them. */
  readonly files: string | undefined;
  /** The factor by which this system's faults must last longer than usual. */
  readonly slowness: number;
}

/** One run in four has one of these besides its theme. */
const EXTRAS = ['packet', 'packet', 'reconnect', 'clock', 'pause'];

/** The number of maintenance operations in a run, on average. */
const OPERATIONS = 2.5;

/** Troubles that are sequences of faults, which a swarm does not draw. */
type Sequence = 'lag' | 'retry';

type Sharpen = (setting: FaultSetting) => PlainParameters;

const aim = (random: RandomStream, ...on: readonly string[]): PlainParameters =>
  random.chance(2 / 3) ? { on: [...on] } : {};

/** Half of the runs have the swarm's targets, and the others those that most often matter. */
const targets = ({ random, nodes }: FaultSetting, ...usual: readonly string[]): PlainParameters =>
  nodes >= 3 && random.chance(0.5) ? { targets: [...usual] } : {};

/** The nemesis of each trouble, and the parameters in which it differs from a member of a swarm. */
const NEMESES: Readonly<Record<Exclude<Trouble, Sequence>, readonly [name: string, sharpen: Sharpen]>> = {
  'power loss': [
    'disk',
    (setting) => ({
      kinds: ['lose-unsynced', 'torn-write'],
      // If only a follower loses data, its peers restore it.
      targets: setting.nodes < 3 ? ['all'] : ['all', 'all', 'majority', 'leader'],
      // A slow disk widens the window between a response and the sync that should have preceded it.
      ...(setting.theme.includes('slow disk')
        ? { on: ['response', 'response', 'before-sync'] }
        : aim(setting.random, 'response', 'response', 'before-sync', 'after-sync')),
    }),
  ],
  blackout: ['disk', () => ({ kinds: ['lose-unsynced', 'torn-write'], targets: ['all'], on: ['response'] })],
  'disk errors': [
    'disk',
    ({ random }) => ({
      kinds: random.pick([['eio'], ['eio'], ['eio', 'enospc']]),
      eio: logScale(random, 150, 600) / 1000,
      // If every file fails, the log fails first, and the server stops before it meets any other error.
      share: random.pick([0.25, 0.25, 0.5, 1]),
    }),
  ],
  'slow disk': [
    'disk',
    (setting) => ({ kinds: ['slow'], slow: slowSync(setting.random), ...targets(setting, 'one', 'leader') }),
  ],
  corruption: [
    'disk',
    ({ files = '' }) => ({
      kinds: ['bit-flip', 'truncate'],
      // With all targets, the nemesis keeps to one minority.
      targets: ['one', 'leader', 'minority', 'majority', 'all'],
      files,
    }),
  ],
  kill: [
    'kill',
    (setting) => ({
      ...targets(setting, 'leader', 'majority'),
      ...aim(setting.random, 'response', 'write', 'before-sync', 'after-sync'),
    }),
  ],
  pause: ['pause', () => ({ targets: ['leader', 'leader', 'one'] })],
  partition: [
    'partition',
    ({ random, theme }) => ({
      ...((theme.length > 1 || random.chance(0.5)) && { kinds: ['one', 'leader'] }),
      // TCP retransmits what a short partition has dropped, so only a reset loses messages.
      mode: random.pick(['reset', 'reset', 'reset', 'drop']),
    }),
  ],
};

/** Draws the nemeses of a theme, whose faults overlap, and usually maintenance as well. */
export function drawFaults(setting: FaultSetting): NemesisSpec[] {
  const { random, theme } = setting;
  const faults = theme.flatMap((trouble, i) => {
    const own = { ...setting, random: random.fork(trouble) };
    if (trouble === 'lag' || trouble === 'retry') return drawSequence(trouble, own);
    const [name, sharpen] = NEMESES[trouble];
    return member(name, own, { ...paceOf(trouble, i, own), ...sharpen(own) });
  });
  const routine = drawMaintenance({ ...setting, random: random.fork('maintenance') });
  return [...faults, ...drawExtra({ ...setting, random: random.fork('extra') }), ...routine];
}

/** A nemesis with the parameters of a swarm and these changes; nothing if the model or the number of nodes rules it out. */
function member(name: string, setting: FaultSetting, changes: PlainParameters): NemesisSpec[] {
  const { random, nodes, model } = setting;
  const swarm = { random: random.fork('swarm'), nodes, mayFail: nodes, mayLie: 0, clients: true, model };
  return drawSwarm([name], swarm).members.flatMap(({ nemesis, parameters }) => {
    const drawn = plainParameters(nemesis.parameters, parameters);
    // A server that must not restart keeps the swarm's targets, which spare a majority.
    const changed = drawn.restart === false ? drawn : { ...drawn, ...changes };
    const { on: _, ...own } = changed;
    const needs = nemesis.permits(readPlainParameters(nemesis.parameters, own, name));
    const isPermitted = setting.theme.includes('corruption') || beyond(model, needs).length === 0;
    return isPermitted ? [{ name, parameters: changed }] : [];
  });
}

/** The nemesis of a sequence; nothing if the model rules it out, or if there is no operation to retry. */
function drawSequence(sequence: Sequence, setting: FaultSetting): NemesisSpec[] {
  const { random, operations, model, slowness } = setting;
  if (sequence === 'retry' && operations.length === 0) return [];
  const maintained = operations.length > 0 ? ['maintenance', 'maintenance'] : [];
  const [nemesis, parameters] =
    sequence === 'lag'
      ? [
          lag,
          {
            kinds: ['partition', 'partition', 'pause', 'kill'],
            interruptions: ['none', 'kill-leader', 'kill-node', 'rotate', 'rotate', ...maintained],
            ...pace(slowness * logScale(random, 1_200, 2_000), slowness * 800),
          },
        ]
      : [maintenance, { kinds: ['retry'], ...pace(slowness * 2_500, slowness * 400) }];
  const needs = nemesis.permits(readPlainParameters(nemesis.parameters, parameters, nemesis.name));
  return beyond(model, needs).length === 0 ? [{ name: nemesis.name, parameters }] : [];
}

function drawExtra(setting: FaultSetting): NemesisSpec[] {
  const { random, theme } = setting;
  const name = random.pick(EXTRAS);
  if (!random.chance(1 / 4) || theme.includes(name as Trouble)) return [];
  // A clock that runs fast ends leases early by design.
  const kinds = name === 'clock' ? { kinds: ['bump', 'strobe'] } : {};
  return member(name, setting, { ...pace(logScale(random, 100, 1_600), 1_500), ...kinds });
}

/** Durations are in ms. Faults are either brief and frequent, or outlast an election. */
function paceOf(trouble: Trouble, position: number, setting: FaultSetting): PlainParameters {
  const { random, theme, nodes, slowness } = setting;
  const [brief, long] = [logScale(random, 50, 400), slowness * logScale(random, 1_500, 3_000)];
  // The majority carries on meanwhile.
  if (trouble === 'corruption') return pace(brief, 1_200);
  if (trouble === 'slow disk') return pace(long, 300);
  if (trouble === 'disk errors') return pace(long / 2, slowness * 1_200);
  if (trouble === 'partition' || trouble === 'pause')
    return pace(position === 0 && theme.length > 1 ? 2 * long : long, slowness * 600);
  const recovery = slowness * recoveryTime(setting);
  return pace(nodes < 3 || position > 0 || random.chance(0.5) ? brief : long, recovery);
}

/** The time between two crashes, in which the service recovers and acknowledges something, ms. */
function recoveryTime({ theme: [first], nodes }: FaultSetting): number {
  // A crash soon after a disk error would repair the error's damage from the log.
  if (first === 'disk errors') return 4_000;
  if (first === 'slow disk') return 3_000;
  return nodes < 3 ? 1_200 : 2_000;
}

/** Each operation gets a nemesis and a pace of its own, so that operations overlap, too. */
function drawMaintenance({ random, theme, operations, model, slowness }: FaultSetting): NemesisSpec[] {
  // A sequence runs operations itself, and others would often undo the damage that it has done.
  const isSequence = theme.includes('lag') || theme.includes('retry');
  const running = operations
    .filter(() => random.chance(Math.min(2 / 3, OPERATIONS / operations.length) / (isSequence ? 3 : 1)))
    .map((name) => ({
      kinds: ['operation'],
      operations: name,
      interval: milliseconds(slowness * logScale(random, 100, 1_600)),
    }));
  // A server repairs corrupt data from its log, unless a graceful restart has replaced the log by a snapshot.
  const isLikely = theme.includes('corruption');
  const restarts =
    model.nodes !== 'crash-stop' && theme.length < 2 && !isSequence && random.chance(isLikely ? 0.9 : 0.2)
      ? [
          {
            kinds: ['restart'],
            interval: milliseconds(slowness * logScale(random, 1_000, isLikely ? 1_000 : 3_000)),
          },
        ]
      : [];
  return [...running, ...restarts].map((parameters) => ({ name: 'maintenance', parameters }));
}

function pace(duration: number, interval: number): PlainParameters {
  return { duration: milliseconds(duration), interval: milliseconds(interval) };
}

function slowSync(random: RandomStream): string {
  return milliseconds(logScale(random, 10, 160));
}

function milliseconds(time: number): string {
  return `${Math.round(time)}ms`;
}
