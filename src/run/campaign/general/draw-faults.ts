import { logScale } from '../../../../nemeses/shared/log-scale.ts';
import { drawSwarm } from '../../../../nemeses/swarm-draw.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import { type PlainParameters, plainParameters } from '../../../core/spec/plain-parameters.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { SystemModel } from '../../../core/world/system-model.ts';

export interface FaultSetting {
  readonly random: RandomStream;
  readonly nodes: number;
  readonly model: SystemModel;
  /** The names of the system's maintenance operations. */
  readonly operations: readonly string[];
  /** The factor by which this system's faults must last longer than usual. */
  readonly slowness: number;
}

/** Nemeses, each as often as it is to be drawn. Crashes, partitions and pauses cause most published bugs. */
const WEIGHTED = [
  ...[
    'partition',
    'partition',
    'partition',
    'disk',
    'disk',
    'disk',
    'kill',
    'kill',
    'pause',
    'pause',
    'pause',
  ],
  ...['packet', 'reconnect', 'clock'],
];

/** Draws up to three nemeses whose faults overlap, and usually maintenance as well. Some runs have no faults, and so the most load. */
export function drawFaults(setting: FaultSetting): NemesisSpec[] {
  const { random, nodes, model } = setting;
  const count = random.pick([0, 1, 1, 1, 2, 2, 2, 2, 3, 3]);
  const members = [...new Set(random.shuffle(WEIGHTED))].flatMap((name) => {
    const swarm = { random: random.fork(name), nodes, mayFail: nodes, mayLie: 0, clients: true, model };
    return drawSwarm([name], swarm).members;
  });
  const faults = members.slice(0, count).map(({ nemesis, parameters }) => {
    const own = random.fork(`${nemesis.name}/more`);
    const drawn = plainParameters(nemesis.parameters, parameters);
    const more = { ...paceOf(count, setting, own), ...sharpened(nemesis.name, drawn, own) };
    return { name: nemesis.name, parameters: { ...drawn, ...more } };
  });
  return [...faults, ...drawMaintenance({ ...setting, random: random.fork('maintenance') })];
}

/** Faults are either brief and frequent, or outlast an election. More nemeses each pause longer, so that some operations succeed. */
function paceOf(count: number, { nodes, slowness }: FaultSetting, random: RandomStream): PlainParameters {
  const duration = random.chance(0.4) ? logScale(random, 50, 800) : slowness * logScale(random, 1_200, 3_000);
  // Without a majority to carry on, every fault stops the service, which needs time to recover and acknowledge something.
  const recovery = nodes < 3 ? 1_500 * slowness : 0;
  const interval = (recovery + Math.max(400, duration / 2)) * (1 + (count - 1) / 2);
  return { duration: milliseconds(duration), interval: milliseconds(interval) };
}

function sharpened(name: string, drawn: PlainParameters, random: RandomStream): PlainParameters {
  // A clock that runs fast ends leases early by design.
  if (name === 'clock') return { kinds: ['bump', 'strobe'] };
  if (name !== 'disk' && name !== 'kill') return {};
  const aim = random.chance(0.5) ? { on: ['response', 'response', 'before-sync', 'after-sync'] } : {};
  if (name === 'kill' || !(drawn.kinds as readonly string[]).some((kind) => kind !== 'slow')) return aim;
  // A slow disk widens the window between a write and its sync, in which a power loss then strikes.
  const widened = {
    kinds: ['lose-unsynced', 'slow'],
    overlap: 1,
    slow: milliseconds(logScale(random, 10, 160)),
  };
  return { ...aim, ...(random.chance(0.5) && widened) };
}

/** Each operation gets a nemesis and a pace of its own, so that operations overlap, too. */
function drawMaintenance({ random, operations, model, slowness }: FaultSetting): NemesisSpec[] {
  const running = operations
    .filter(() => random.chance(0.6))
    .map((name) => ({
      kinds: ['operation'],
      operations: name,
      interval: milliseconds(logScale(random, 200, 3_200)),
    }));
  const restarts =
    model.nodes !== 'crash-stop' && random.chance(0.25)
      ? [{ kinds: ['restart'], interval: milliseconds(slowness * logScale(random, 1_000, 3_000)) }]
      : [];
  return [...running, ...restarts].map((parameters) => ({ name: 'maintenance', parameters }));
}

function milliseconds(time: number): string {
  return `${Math.round(time)}ms`;
}
