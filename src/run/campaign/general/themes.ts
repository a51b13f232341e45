import { createHash } from 'node:crypto';
import { randomOf, type Seed } from '../../../core/world/random.ts';

/** The kinds of trouble from which the faults of a run are composed. */
export type Trouble =
  | 'power loss'
  | 'blackout'
  | 'disk errors'
  | 'retry'
  | 'slow disk'
  | 'corruption'
  | 'kill'
  | 'pause'
  | 'partition'
  | 'lag';

/** The faults of one run. The first trouble lasts longest, so that the others strike meanwhile. */
export type Theme = readonly Trouble[];

/** Neighbours differ, since a short campaign gets through only a few. A run without faults has the most concurrency. */
const OF_CLUSTERS: readonly Theme[] = [
  ['power loss'],
  ['lag'],
  [],
  ['pause'],
  ['corruption'],
  ['lag'],
  ['slow disk', 'partition'],
  ['disk errors', 'power loss'],
  ['corruption'],
  ['lag'],
  ['partition', 'kill'],
  ['slow disk', 'pause'],
  ['lag'],
  ['corruption'],
];

const OF_SINGLE_SERVERS: readonly Theme[] = [
  [],
  ['slow disk', 'power loss'],
  ['retry'],
  [],
  ['slow disk', 'kill'],
  ['retry'],
  ['slow disk', 'power loss'],
  ['disk errors', 'power loss'],
];

export interface ThemeChoice {
  /** Identifies the cell, so that cells begin at different themes. */
  readonly cell: string;
  readonly seed: Seed;
  /** The numbers of nodes that the server supports. */
  readonly nodes: { readonly min: number; readonly max: number };
  /** Whether the server claims to tolerate corrupt files. */
  readonly isCorruptible: boolean;
  /** Whether the workload checks the isolation of transactions. */
  readonly isTransactional: boolean;
  /** Whether its final reads account for every acknowledged write. */
  readonly isCumulative: boolean;
}

/** A theme, and whether it is meant for three or more nodes. */
export interface ChosenTheme {
  readonly theme: Theme;
  readonly isCluster: boolean;
}

/** Isolation bugs need many concurrent transactions, and a cluster under faults completes few. So every third run has no faults. */
function withQuietRuns(themes: readonly Theme[]): Theme[] {
  const faulty = themes.filter((theme) => theme.length > 0);
  return faulty.flatMap((theme, i) => (i % 2 === 0 ? [[], theme] : [theme]));
}

/**
 * A cumulative workload is the most direct test of durability, which replicas hide unless all fail at once. So each theme follows a
 * blackout, and a run with corruption if the server claims to tolerate that.
 */
function withLossOfData(themes: readonly Theme[], isCorruptible: boolean): Theme[] {
  const losses: Theme[] = isCorruptible ? [['blackout'], ['corruption']] : [['blackout']];
  const others = themes.filter((theme) => theme.length > 0 && !theme.includes('corruption'));
  return others.flatMap((theme) => [...losses, theme]);
}

/** Consecutive seeds take the themes in turn. Independent draws would leave out a third of them in as many runs as there are themes. */
export function themeOf(choice: ThemeChoice): ChosenTheme {
  const { cell, seed, nodes, isCorruptible, isTransactional, isCumulative } = choice;
  const first = createHash('sha256').update(cell).digest().readUInt16LE();
  const number = Number(seed);
  const turn = first + (Number.isSafeInteger(number) ? Math.abs(number) % 2 ** 32 : randomOf(seed).uint32());
  // A single node costs a fraction of a cluster, and has no peers that hide a loss.
  const alternates = nodes.min < 3 && nodes.max >= 3;
  const isCluster = alternates ? turn % 2 === 0 : nodes.max >= 3;
  const possible = (isCluster ? OF_CLUSTERS : OF_SINGLE_SERVERS).filter(
    (theme) => isCorruptible || !theme.includes('corruption'),
  );
  let themes = possible;
  if (isCluster && isTransactional) themes = withQuietRuns(possible);
  if (isCluster && isCumulative) themes = withLossOfData(possible, isCorruptible);
  return { theme: themes[(alternates ? Math.floor(turn / 2) : turn) % themes.length]!, isCluster };
}
