import { type RandomStream, randomOf } from '../../../core/world/random.ts';

/** The rows of one array. Further rows come from new arrays. */
const ROWS = 48;

/** Rows that are built for each row of the array; the best one is kept. */
const CANDIDATES = 4;

const CACHED_ARRAYS = 256;
const arrays = new Map<string, readonly (readonly number[])[]>();

type Factors = Readonly<Record<string, readonly unknown[]>>;

/**
 * One row of an endless covering array of strength 2: consecutive rows combine every value of each factor with every value of each other
 * factor in about as few rows as possible, and then repeat the pairs evenly. Factors without values are left out.
 */
export function coveringRow<F extends Factors>(
  name: string,
  factors: F,
  row: number,
): { [K in keyof F]: F[K][number] } {
  const entries = Object.entries(factors).filter(([, values]) => values.length > 0);
  const sizes = entries.map(([, values]) => values.length);
  const key = `${name}/${sizes}/${Math.floor(row / ROWS)}`;
  if (arrays.size >= CACHED_ARRAYS) arrays.clear();
  const array = arrays.get(key) ?? build(sizes, randomOf(key));
  arrays.set(key, array);
  const chosen = array[row % ROWS]!;
  return Object.fromEntries(entries.map(([factor, values], i) => [factor, values[chosen[i]!]])) as never;
}

/** The greedy construction of AETG (Cohen et al., 1997), with counts instead of a set of uncovered pairs. */
function build(sizes: readonly number[], random: RandomStream): number[][] {
  const counts = new Map<string, number>();
  const keyOf = (a: number, x: number, b: number, y: number) =>
    a < b ? `${a}=${x} ${b}=${y}` : `${b}=${y} ${a}=${x}`;
  // A pair counts relative to how often it would occur in random rows. A factor paired with itself counts its values.
  const costOf = (a: number, x: number, b: number, y: number) => {
    const count = counts.get(keyOf(a, x, b, y)) ?? 0;
    return Math.sqrt(count) * sizes[a]! * sizes[b]!;
  };
  const candidate = () => {
    const row: number[] = [];
    const done: number[] = [];
    let cost = 0;
    for (const factor of random.shuffle([...sizes.keys()])) {
      const options = random
        .shuffle(Array.from({ length: sizes[factor]! }, (_, value) => value))
        .map((value) => ({
          value,
          cost: done.reduce(
            (sum, other) => sum + costOf(factor, value, other, row[other]!),
            costOf(factor, value, factor, value),
          ),
        }));
      const best = cheapest(options);
      row[factor] = best.value;
      done.push(factor);
      cost += best.cost;
    }
    return { row, cost };
  };
  return Array.from({ length: ROWS }, () => {
    const { row } = cheapest(Array.from({ length: CANDIDATES }, candidate));
    for (const [a, x] of row.entries())
      for (let b = a; b < row.length; b++) {
        const key = keyOf(a, x, b, row[b]!);
        counts.set(key, (counts.get(key) ?? 0) + 1);
      }
    return row;
  });
}

function cheapest<T extends { readonly cost: number }>(options: readonly T[]): T {
  return options.reduce((best, option) => (option.cost < best.cost ? option : best));
}
