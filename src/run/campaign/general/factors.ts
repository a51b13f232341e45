import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import type { SystemTest } from '../../../core/spec/resolve.ts';
import { randomOf, type Seed } from '../../../core/world/random.ts';
import { coveringRow } from './covering-array.ts';

/** The kinds of fault from which a run is composed. */
export type FaultFamily =
  | 'sites'
  | 'hung disk'
  | (typeof OF_CLUSTERS)[number]
  | (typeof OF_SINGLE_SERVERS)[number];

const OF_ALL = ['power loss', 'kill', 'slow disk', 'disk errors'] as const;
const OF_CLUSTERS = [...OF_ALL, 'pause', 'partition', 'lag', 'corruption'] as const;
const OF_SINGLE_SERVERS = [...OF_ALL, 'retry'] as const;

/** The second kind of fault in a run with two. */
const INTERRUPTIONS = ['power loss', 'kill', 'pause', 'partition'] as const;

/**
 * A third of the runs crash nodes at sites. In some a node lags meanwhile, because only that reaches the code for catching up. Other runs
 * only delay threads, messages and syncs, because a crash would clear the state that a delay leaves. A run without faults has the most
 * concurrency.
 */
const MODES = ['sites', 'sites with lag', 'delays', 'one fault', 'two faults', 'no faults'] as const;

/**
 * The faults that one run tries at sites. They get separate runs because they mask each other: a disk error excuses an exit, and a power loss
 * may cause a documented loss that hides every later one.
 */
const SITE_KINDS = [['kill'], ['kill', 'stall'], ['power-loss'], ['eio', 'enospc', 'power-loss']] as const;
const DELAY_KINDS = ['stall', 'partition'] as const;

/** The choices of one run. */
export interface Choices {
  /** The kinds of fault, which overlap. */
  readonly troubles: readonly FaultFamily[];
  /** The kinds of the `sites` nemesis, if the run has it. */
  readonly siteKinds: readonly string[];
  /** Whether the run has three or more nodes. */
  readonly isCluster: boolean;
  readonly tunables: PlainParameters;
  readonly shape: PlainParameters;
}

export interface RunIdentity {
  /** Names the cell, so that cells have different arrays. */
  readonly name: string;
  readonly seed: Seed;
  /** The seed that decides everything that must be known before the servers start. */
  readonly bootSeed: Seed;
}

/** Consecutive seeds take consecutive rows of a covering array over the faults, the server's tunables and the workload's shapes. */
export function choicesOf(
  { system, workload }: SystemTest,
  nodes: { readonly min: number; readonly max: number },
  { name, seed, bootSeed }: RunIdentity,
): Choices {
  // A single node costs a fraction of a cluster, and has no peers that hide a loss.
  const alternates = nodes.min < 3 && nodes.max >= 3;
  const isCluster = alternates ? numberOf(seed) % 2 === 0 : nodes.max >= 3;
  const factors = {
    mode: MODES,
    first: (isCluster ? OF_CLUSTERS : OF_SINGLE_SERVERS).filter(
      (trouble) => trouble !== 'corruption' || system.checksummedFiles !== undefined,
    ),
    second: isCluster ? INTERRUPTIONS : INTERRUPTIONS.slice(0, 2),
    siteKinds: SITE_KINDS,
    // A tunable also keeps its default.
    ...prefixed('tunable ', system.tunables, [undefined]),
    ...prefixed('shape ', workload.shapes),
  };
  const rowOf = (one: Seed) =>
    coveringRow(`${name}/${isCluster}`, factors, Math.floor(numberOf(one) / (alternates ? 2 : 1)));
  const row = rowOf(seed);
  const { first, second } = row;
  const troubles: Record<(typeof MODES)[number], readonly FaultFamily[]> = {
    // If the system also runs on a single node, those runs cover the common sites at a fraction of the cost.
    sites: isCluster && alternates ? ['lag', 'sites'] : ['sites'],
    'sites with lag': isCluster ? ['lag', 'sites'] : ['sites'],
    // A delay does most harm when other nodes carry on, so a single node gets delays only if the system has no clusters.
    delays: isCluster ? ['hung disk', 'sites'] : alternates ? [first] : ['slow disk', 'sites'],
    'one fault': [first],
    // The majority must carry on while a minority is corrupt.
    'two faults': first === second || first === 'corruption' ? [first] : [first, second],
    'no faults': [],
  };
  return {
    troubles: troubles[row.mode],
    siteKinds: row.mode === 'delays' ? DELAY_KINDS : row.siteKinds,
    isCluster,
    tunables: unprefixed('tunable ', rowOf(bootSeed)),
    shape: unprefixed('shape ', row),
  };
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
