import type { SystemTest } from '../../../core/spec/resolve.ts';
import { randomOf, type Seed } from '../../../core/world/random.ts';

/** The ways in which a run injects faults. */
export type Mode =
  | 'no faults'
  | 'random faults'
  | 'sites'
  | 'sites with lag'
  | 'power losses'
  | 'delays'
  | 'lag'
  | 'retry'
  | 'corruption';

/**
 * The number of nodes that a mode prefers. A single node costs a fraction of a cluster, and has no peers that hide a loss. A `cluster` mode is
 * left out for a system without clusters.
 */
type Size = 'fewest nodes' | 'cluster if possible' | 'cluster';

type Turn = readonly [mode: Mode, size: Size, applies?: (cell: SystemTest) => boolean];

/**
 * The runs that consecutive seeds make. Each gets about the same share of a campaign's work, so a mode that is listed twice gets twice as much.
 * Neighbours differ, because a short campaign makes only a few runs of each cell.
 */
const TURNS: readonly Turn[] = [
  // Only a node that has fallen behind reaches the code for catching up, which can be interrupted in many ways.
  ['lag', 'cluster'],
  // A run without faults has the most concurrency.
  ['no faults', 'fewest nodes'],
  ['sites with lag', 'cluster'],
  ['sites', 'fewest nodes'],
  ['corruption', 'cluster', showsCorruption],
  ['lag', 'cluster'],
  ['no faults', 'cluster if possible'],
  ['retry', 'fewest nodes', ({ operations = [] }) => operations.length > 0],
  ['random faults', 'cluster if possible'],
  ['power losses', 'fewest nodes', showsLosses],
  ['lag', 'cluster'],
  ['no faults', 'fewest nodes'],
  // A delay does most harm when other nodes carry on. It gets runs of its own, because a crash would clear the state that it leaves.
  ['delays', 'cluster if possible'],
  ['corruption', 'cluster', showsCorruption],
  ['sites with lag', 'cluster', (cell) => showsLosses(cell) && !isTransactional(cell)],
  ['sites', 'fewest nodes', showsLosses],
  // Isolation bugs need many transactions, which only runs without faults complete.
  ['no faults', 'cluster', isTransactional],
];

/** A kind of run. Each kind has its own share of a campaign's work. */
export interface Kind {
  readonly name: string;
  readonly mode: Mode;
  /** Whether the run has three or more nodes. */
  readonly isCluster: boolean;
  /** Its position in `TURNS`. */
  readonly index: number;
  /** The number of earlier seeds of the cell that have this kind. */
  readonly round: number;
}

/** The numbers of nodes that a system supports. */
export interface NodeRange {
  readonly min: number;
  readonly max: number;
}

/** Consecutive seeds take the kinds in turn, and so do consecutive cells. `position` is that of the cell among all cells of its system. */
export function kindOf(cell: SystemTest, nodes: NodeRange, seed: Seed, position: number): Kind {
  const turns = TURNS.filter(
    ([, size, applies]) => (size !== 'cluster' || nodes.max >= 3) && (applies?.(cell) ?? true),
  );
  const number = numberOf(seed) + position;
  const turn = turns[number % turns.length]!;
  const [mode, size] = turn;
  const index = TURNS.indexOf(turn);
  return {
    name: `${index}/${mode}`,
    mode,
    isCluster: (size === 'fewest nodes' ? nodes.min : nodes.max) >= 3,
    index,
    round: Math.floor(number / turns.length),
  };
}

export function isTransactional(cell: SystemTest): boolean {
  return functionsOf(cell).includes('txn');
}

/** Whether the workload notices most lost writes. With registers, locks, leases and transfers, it seldom does. */
function showsLosses(cell: SystemTest): boolean {
  return !functionsOf(cell).some((name) => ['write', 'grant', 'transfer'].includes(name));
}

/** Only a server with checksums can survive corruption. */
function showsCorruption(cell: SystemTest): boolean {
  return cell.system.checksummedFiles !== undefined && showsLosses(cell);
}

function functionsOf({ spec, system }: SystemTest): readonly string[] {
  return system.serves[spec.workload]!;
}

/** Maps a seed to a whole number. Consecutive numeric seeds get consecutive numbers. */
export function numberOf(seed: Seed): number {
  const number = Number(seed);
  return Number.isSafeInteger(number) ? Math.abs(number) % 2 ** 32 : randomOf(seed).uint32();
}
