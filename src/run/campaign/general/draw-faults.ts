import { lag } from '../../../../nemeses/lag.ts';
import { maintenance } from '../../../../nemeses/maintenance.ts';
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
import type { RandomStream } from '../../../core/world/random.ts';
import { beyond, type SystemModel } from '../../../core/world/system-model.ts';
import type { FaultFamily } from './factors.ts';

export interface FaultSetting {
  readonly random: RandomStream;
  readonly troubles: readonly FaultFamily[];
  readonly siteKinds: readonly string[];
  readonly hasOutage: boolean;
  readonly timeLimit: Nanos;
  readonly nodes: number;
  readonly model: SystemModel;
  /** The names of the system's maintenance operations. */
  readonly operations: readonly string[];
  /** The files that may be corrupted, as `System.checksummedFiles` names them. */
  readonly files: string | undefined;
  /** The factor by which this system's faults must last longer than usual. */
  readonly slowness: number;
}

/** One run in four also has one of these. */
const EXTRAS = ['packet', 'reconnect', 'clock', 'pause'];

/** The range of the durations of faults and of slow syncs, ms. The longest outlast every usual timeout. */
const SHORTEST = 10;
const LONGEST = 8_000;

/** The number of maintenance operations in a run, on average. */
const OPERATIONS = 2.5;

/** Nemeses that a swarm does not draw. */
type Sequence = 'lag' | 'retry' | 'sites';

/** The nemesis of each kind of fault, and the parameters in which it differs from a member of a swarm. */
const NEMESES: Readonly<
  Record<
    Exclude<FaultFamily, Sequence>,
    (setting: FaultSetting) => readonly [name: string, changes: PlainParameters]
  >
> = {
  // Peers restore what one node loses, so all nodes lose power at once. That is worst just after a response.
  'power loss': () => [
    'disk',
    { kinds: ['lose-unsynced', 'torn-write'], targets: ['all'], on: ['response'] },
  ],
  'disk errors': ({ random }) => [
    'disk',
    // If every file fails, the log fails first, and the server stops before it meets any other error.
    {
      kinds: ['eio', 'enospc'],
      eio: logScale(random, 100, 1_000) / 1_000,
      share: logScale(random, 125, 1_000) / 1_000,
    },
  ],
  'slow disk': ({ random }) => [
    'disk',
    { kinds: ['slow'], slow: milliseconds(logScale(random, SHORTEST, LONGEST / 2)) },
  ],
  // The node still responds to whatever needs no sync, so its peers may disagree with it about who leads.
  'hung disk': ({ random, slowness }) => [
    'disk',
    {
      kinds: ['slow'],
      slow: milliseconds(slowness * logScale(random, Math.round(LONGEST / 3), LONGEST)),
      targets: ['leader'],
      interval: milliseconds((slowness * LONGEST) / 4),
    },
  ],
  // With all targets, the nemesis keeps to one minority.
  corruption: ({ files = '' }) => ['disk', { kinds: ['bit-flip', 'truncate'], targets: [...TARGETS], files }],
  kill: () => ['kill', {}],
  pause: () => ['pause', { targets: ['leader', 'one'] }],
  partition: ({ random }) => ['partition', { mode: random.pick(['reset', 'drop']) }],
};

/** Draws the nemeses of a run, whose faults overlap, and usually maintenance as well. */
export function drawFaults(setting: FaultSetting): NemesisSpec[] {
  const { random, troubles } = setting;
  const faults = troubles.flatMap((trouble) => {
    const own = { ...setting, random: random.fork(trouble) };
    if (trouble === 'sites') return drawSites(own);
    if (trouble === 'lag' || trouble === 'retry') return drawSequence(trouble, own);
    const [name, changes] = NEMESES[trouble](own);
    return member(name, own, { ...paceOf(trouble, own), ...changes });
  });
  const routine = drawMaintenance({ ...setting, random: random.fork('maintenance') });
  const outage = setting.hasOutage ? drawOutage({ ...setting, random: random.fork('outage') }) : [];
  return [...faults, ...outage, ...drawExtra({ ...setting, random: random.fork('extra') }), ...routine];
}

/** A brief power loss of all nodes. A nemesis waits 0.5 to 1.5 intervals, so it comes after 30% to 90% of the run. */
function drawOutage(setting: FaultSetting): NemesisSpec[] {
  const [name, changes] = NEMESES['power loss'](setting);
  return member(name, setting, { ...pace(SHORTEST, (0.6 * setting.timeLimit) / MILLISECOND), ...changes });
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
    const isPermitted = setting.troubles.includes('corruption') || beyond(model, needs).length === 0;
    return isPermitted ? [{ name, parameters: changed }] : [];
  });
}

/** The nemesis of a sequence; nothing if the model rules it out. */
function drawSequence(sequence: 'lag' | 'retry', setting: FaultSetting): NemesisSpec[] {
  const { random, operations, model, slowness } = setting;
  const interruptions = [
    'kill-leader',
    'kill-node',
    'rotate',
    ...(operations.length > 0 ? ['maintenance'] : []),
  ];
  const [nemesis, parameters] =
    sequence === 'lag'
      ? [
          lag,
          {
            interruptions: setting.troubles.includes('sites') ? ['none'] : interruptions,
            ...pace(slowness * logScale(random, 1_200, 2_000), slowness * 800),
          },
        ]
      : [maintenance, { kinds: ['retry'], ...pace(slowness * 2_500, slowness * 400) }];
  const needs = nemesis.permits(readPlainParameters(nemesis.parameters, parameters, nemesis.name));
  return beyond(model, needs).length === 0 ? [{ name: nemesis.name, parameters }] : [];
}

/** The `sites` nemesis, with the faults that the model permits. */
function drawSites({ siteKinds, troubles, model, slowness }: FaultSetting): NemesisSpec[] {
  const kinds = siteKinds.filter((kind) => permittedSiteKinds(model).includes(kind));
  return kinds.length === 0
    ? []
    : [
        {
          name: sites.name,
          parameters: {
            kinds,
            // Another kind of fault needs a working cluster, so its run seldom repeats a trial.
            interval: milliseconds(slowness * (troubles.length > 1 ? 4_000 : 500)),
            longest: milliseconds(slowness * LONGEST),
          },
        },
      ];
}

function drawExtra(setting: FaultSetting): NemesisSpec[] {
  const { random, troubles } = setting;
  const name = random.pick(EXTRAS);
  if (!random.chance(1 / 4) || troubles.includes(name as FaultFamily)) return [];
  // A clock that runs fast ends leases early by design.
  const kinds = name === 'clock' ? { kinds: ['bump', 'strobe'] } : {};
  return member(name, setting, { ...pace(logScale(random, 100, 1_600), 1_500), ...kinds });
}

/** Durations are in ms. Crashes are brief, and leave time to recover and acknowledge something. */
function paceOf(trouble: FaultFamily, { random, nodes, slowness }: FaultSetting): PlainParameters {
  // The majority carries on meanwhile, so there is no recovery to wait for.
  if (trouble === 'corruption') return pace(logScale(random, SHORTEST, LONGEST / 16), 1_200);
  return trouble === 'power loss' || trouble === 'kill'
    ? pace(slowness * logScale(random, SHORTEST, LONGEST / 4), slowness * (nodes < 3 ? 1_200 : 2_000))
    : pace(slowness * logScale(random, LONGEST / 16, LONGEST / 2), slowness * 600);
}

/** Each operation gets a nemesis and a pace of its own, so that operations overlap, too. */
function drawMaintenance({ random, troubles, operations, model, slowness }: FaultSetting): NemesisSpec[] {
  // A sequence runs operations itself, and others would often undo the damage that it has done.
  const isSequence = !troubles.includes('sites') && (troubles.includes('lag') || troubles.includes('retry'));
  const usual = Math.min(2 / 3, OPERATIONS / operations.length);
  // Most rare sites are in maintenance operations, so a run with trials at sites omits half as many.
  const share = isSequence ? usual / 3 : troubles.includes('sites') ? (1 + usual) / 2 : usual;
  const running = operations
    .filter(() => random.chance(share))
    .map((name) => ({
      kinds: ['operation'],
      operations: name,
      interval: milliseconds(slowness * logScale(random, 100, 1_600)),
    }));
  // A server repairs corrupt data from its log, unless a graceful restart has replaced the log by a snapshot.
  const isLikely = troubles.includes('corruption');
  const restarts =
    model.nodes !== 'crash-stop' && troubles.length < 2 && !isSequence && random.chance(isLikely ? 0.9 : 0.2)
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

function milliseconds(time: number): string {
  return `${Math.round(time)}ms`;
}
