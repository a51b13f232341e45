import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { randomOf, type Seed } from '../../../core/world/random.ts';
import { coveringRow } from './covering-array.ts';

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

/**
 * Two modes crash nodes at sites. In one a node lags meanwhile, because only that reaches the code for catching up. A crash at a site
 * also cuts that code short, so a sequence lets it finish. Other runs only delay threads, messages and syncs, because a crash would clear
 * the state that a delay leaves. A run without faults has the most concurrency.
 */
const MODES = [
  'sites',
  'sequence',
  'no faults',
  'sites with lag',
  'one fault',
  'delays',
  'two faults',
] as const;

/** Only a cluster with checksums can survive corruption. It gets no other fault, because the majority must carry on. */
type Mode = (typeof MODES)[number] | 'corruption';

/** A kind of run. Each kind has its own share of a campaign's work. */
interface Kind {
  readonly name: string;
  readonly mode: Mode;
  readonly isCluster: boolean;
}

/** The other modes time their own crashes, or must have none. */
const PLAIN_MODES: readonly Mode[] = ['no faults', 'one fault', 'two faults'];

/** The numbers of nodes that a system supports. */
interface NodeRange {
  readonly min: number;
  readonly max: number;
}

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

/** Consecutive seeds take the modes in turn. So do consecutive cells, because a short campaign makes only a few runs of each. */
export function kindOf(
  cell: SystemTest,
  nodes: NodeRange,
  { position, seed }: Pick<RunIdentity, 'position' | 'seed'>,
): Kind {
  const isCluster = alternatesSizes(nodes) ? (numberOf(seed) + position) % 2 === 0 : nodes.max >= 3;
  const modes: readonly Mode[] = isCluster && cell.system.checksummedFiles ? [...MODES, 'corruption'] : MODES;
  const listed = modes[(turnOf(seed, nodes) + position) % modes.length]!;
  const mode = replacementOf(listed, cell, isCluster);
  return { name: `${isCluster ? 'cluster' : 'single node'}/${listed}/${mode}`, mode, isCluster };
}

/** Gives a second turn to the modes that a test needs most. */
function replacementOf(mode: Mode, cell: SystemTest, isCluster: boolean): Mode {
  // Isolation bugs need many transactions, which only runs without faults complete.
  if (mode === 'sites with lag' && isTransactional(cell)) return 'no faults';
  // A catch-up can be interrupted in many ways, and the runs with two faults already include every single fault.
  return mode === 'one fault' && isCluster ? 'sequence' : mode;
}

/** Within its kind, a run's choices come from a covering array over the faults, the server's tunables and the workload's shapes. */
export function choicesOf(cell: SystemTest, nodes: NodeRange, identity: RunIdentity): Choices {
  const { system, workload } = cell;
  const { name, seed, bootSeed } = identity;
  const { mode, isCluster } = kindOf(cell, nodes, identity);
  const alternates = alternatesSizes(nodes);
  const factors = {
    first: isCluster ? OF_CLUSTERS : OF_SINGLE_SERVERS,
    second: isCluster ? INTERRUPTIONS : INTERRUPTIONS.slice(0, 2),
    siteKinds: SITE_KINDS,
    hasOutage: [true, false],
    syncAtStart: [true, false],
    // A tunable also keeps its default.
    ...prefixed('tunable ', system.tunables, [undefined]),
    ...prefixed('shape ', workload.shapes),
  };
  const rowOf = (one: Seed) => coveringRow(`${name}/${isCluster}`, factors, turnOf(one, nodes));
  const row = rowOf(seed);
  const { first, second } = row;
  const troubles: Record<Mode, readonly FaultFamily[]> = {
    // If the system also runs on a single node, those runs cover the common sites at a fraction of the cost.
    sites: isCluster && alternates ? ['lag', 'sites'] : ['sites'],
    // A single server has no node that could lag.
    'sites with lag': isCluster ? ['lag', 'sites'] : ['sites'],
    // A delay does most harm when other nodes carry on, so a single node gets delays only if the system has no clusters.
    // Otherwise it gets power losses, whose trials are cheapest there.
    delays: isCluster ? ['hung disk', 'sites'] : alternates ? ['sites'] : ['slow disk', 'sites'],
    sequence: [isCluster ? 'lag' : 'retry'],
    'one fault': [first],
    'two faults': first === second ? [first] : [first, second],
    'no faults': [],
    corruption: ['corruption'],
  };
  return {
    troubles: troubles[mode],
    siteKinds: mode !== 'delays' ? row.siteKinds : isCluster || !alternates ? DELAY_KINDS : ['power-loss'],
    hasOutage: row.hasOutage && PLAIN_MODES.includes(mode) && !troubles[mode].includes('power loss'),
    isCluster,
    syncAtStart: rowOf(bootSeed).syncAtStart,
    tunables: unprefixed('tunable ', rowOf(bootSeed)),
    shape: unprefixed('shape ', row),
  };
}

export function isTransactional({ spec, system }: SystemTest): boolean {
  return system.serves[spec.workload]!.includes('txn');
}

/** A single node costs a fraction of a cluster, and has no peers that hide a loss. So a system that supports both gets them in turn. */
function alternatesSizes({ min, max }: NodeRange): boolean {
  return min < 3 && max >= 3;
}

/** The number of earlier seeds with the same cluster size. */
function turnOf(seed: Seed, nodes: NodeRange): number {
  return Math.floor(numberOf(seed) / (alternatesSizes(nodes) ? 2 : 1));
}

function numberOf(seed: Seed): number {
  const number = Number(seed);
  return Number.isSafeInteger(number) ? Math.abs(number) % 2 ** 32 : randomOf(seed).uint32();
}

function prefixed(
  prefix: string,
  choices: Readonly<Record<string, readonly unknown[]>> = {},
  more: readonly unknown[] = [],
): Record<string, readonly unknown[]> {
  return Object.fromEntries(
    Object.entries(choices).map(([name, values]) => [prefix + name, [...values, ...more]]),
  );
}

function unprefixed(prefix: string, row: object): PlainParameters {
  return Object.fromEntries(
    Object.entries(row).flatMap(([name, value]) =>
      name.startsWith(prefix) && value !== undefined ? [[name.slice(prefix.length), value]] : [],
    ),
  );
}
