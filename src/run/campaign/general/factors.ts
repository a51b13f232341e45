import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import type { Seed } from '../../../core/world/random.ts';
import { coveringRow } from './covering-array.ts';
import { kindOf, type Mode, type NodeRange, numberOf } from './kinds.ts';

/** The kinds of fault from which a run is composed. */
export type FaultFamily =
  | 'sites'
  | 'hung disk'
  | 'lag'
  | 'retry'
  | 'corruption'
  | (typeof OF_CLUSTERS)[number];

const OF_SINGLE_SERVERS = ['power loss', 'kill', 'slow disk', 'disk errors'] as const;
const OF_CLUSTERS = [...OF_SINGLE_SERVERS, 'pause', 'partition'] as const;

/** The second kind of fault in a run with two. */
const INTERRUPTIONS = ['power loss', 'kill', 'pause', 'partition'] as const;

/** The other modes time their own crashes, or must have none. */
const PLAIN_MODES: readonly Mode[] = ['no faults', 'random faults'];

/** The kinds of a cell start this many rows apart in its covering array, so that they differ in their settings. */
const ROWS_APART = 3;

/**
 * The faults that one run tries at sites. They get separate runs because they mask each other: a disk error excuses an exit, and a power loss
 * may cause a documented loss that hides every later one.
 */
const SITE_KINDS = [
  ['power-loss'],
  ['kill'],
  ['kill', 'stall', 'power-loss'],
  ['eio', 'enospc', 'power-loss'],
] as const;
const DELAY_KINDS = ['stall', 'partition'] as const;

/** The prefix of a tunable that sets a parameter of the system. */
export const OF_PARAMETERS = 'param.';

/** The choices of one run. */
export interface Choices {
  /** The kinds of fault, which overlap. */
  readonly troubles: readonly FaultFamily[];
  /** The kinds of the `sites` nemesis, if the run has it. */
  readonly siteKinds: readonly string[];
  /** Whether all nodes also lose power once. Only that shows what the run has left unsynced or damaged on their disks. */
  readonly hasOutage: boolean;
  /** Whether the run has three or more nodes. */
  readonly isCluster: boolean;
  /** A server that leaves its first files unsynced fails at every early power loss, which would hide its other bugs. */
  readonly syncAtStart: boolean;
  readonly tunables: PlainParameters;
  readonly shape: PlainParameters;
}

export interface RunIdentity {
  /** Names the cell, so that cells have different arrays. */
  readonly name: string;
  /** The position of the cell among all workloads and variants of its system. */
  readonly position: number;
  readonly seed: Seed;
  /** The seed that decides everything that must be known before the servers start. */
  readonly bootSeed: Seed;
}

/** Within its kind, a run's choices come from a covering array over the faults, the server's tunables and the workload's shapes. */
export function choicesOf(cell: SystemTest, nodes: NodeRange, identity: RunIdentity): Choices {
  const { system, workload } = cell;
  const { name, seed, position, bootSeed } = identity;
  const { mode, isCluster, index, round } = kindOf(cell, nodes, seed, position);
  // With the default sizes of its logs, a server never needs a snapshot for a lagging node. A slow server has one boot for all modes.
  const keepsDefaults = !mode.endsWith('lag') || system.slowStart === true;
  const factors = {
    first: isCluster ? OF_CLUSTERS : OF_SINGLE_SERVERS,
    second: isCluster ? INTERRUPTIONS : INTERRUPTIONS.slice(0, 2),
    siteKinds: SITE_KINDS,
    hasOutage: [true, false],
    syncAtStart: [true, false],
    ...prefixed('tunable ', system.tunables, (tunable) => keepsDefaults || tunable.startsWith(OF_PARAMETERS)),
    ...prefixed('shape ', workload.shapes),
  };
  const rowAt = (row: number) => coveringRow(`${name}/${isCluster}`, factors, row);
  const row = rowAt(round + ROWS_APART * index);
  const bootRow = system.slowStart ? rowAt(numberOf(bootSeed)) : row;
  const troubles: Record<Mode, readonly FaultFamily[]> = {
    'no faults': [],
    'random faults': [...new Set([row.first, row.second])],
    sites: ['sites'],
    'sites with lag': ['lag', 'sites'],
    'power losses': ['sites'],
    delays: [isCluster ? 'hung disk' : 'slow disk', 'sites'],
    lag: ['lag'],
    retry: ['retry'],
    // It gets no other fault, because the majority must carry on.
    corruption: ['corruption'],
  };
  return {
    troubles: troubles[mode],
    siteKinds: mode === 'delays' ? DELAY_KINDS : mode === 'power losses' ? ['power-loss'] : row.siteKinds,
    hasOutage: row.hasOutage && PLAIN_MODES.includes(mode) && !troubles[mode].includes('power loss'),
    isCluster,
    syncAtStart: bootRow.syncAtStart,
    tunables: unprefixed('tunable ', bootRow),
    shape: unprefixed('shape ', row),
  };
}

/** Turns choices into factors. For those that `keepsDefault` accepts, the factor can also be unset. */
function prefixed(
  prefix: string,
  choices: Readonly<Record<string, readonly unknown[]>> = {},
  keepsDefault: (name: string) => boolean = () => false,
): Record<string, readonly unknown[]> {
  return Object.fromEntries(
    Object.entries(choices).map(([name, values]) => [
      prefix + name,
      keepsDefault(name) ? [...values, undefined] : values,
    ]),
  );
}

function unprefixed(prefix: string, row: object): PlainParameters {
  return Object.fromEntries(
    Object.entries(row).flatMap(([name, value]) =>
      name.startsWith(prefix) && value !== undefined ? [[name.slice(prefix.length), value]] : [],
    ),
  );
}
