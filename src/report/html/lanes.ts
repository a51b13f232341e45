/** The times of a process's first and last activity. */
interface Lifetime {
  readonly begin: number;
  readonly end: number;
  /** The machine on which it runs, or -1. */
  readonly home: number;
}

/**
 * Assigns a lane to each process. Successive processes on the same machine (or on none) share a lane, like Jepsen's 2,
 * 12, 22; concurrent ones never do. Lanes are sorted by the number of their first process.
 */
export function lanesOf(lifetimes: readonly Lifetime[], numbers: readonly number[]): number[] {
  const order = lifetimes.map((_, i) => i).sort((a, b) => lifetimes[a]!.begin - lifetimes[b]!.begin || a - b);
  /** The process that used each lane last. */
  const holders: Lifetime[] = [];
  const firsts: number[] = [];
  const lanes = new Array<number>(lifetimes.length).fill(0);
  for (const i of order) {
    const lifetime = lifetimes[i]!;
    const free = holders.findIndex(({ end, home }) => end <= lifetime.begin && home === lifetime.home);
    const lane = free < 0 ? holders.length : free;
    if (free < 0) firsts.push(numbers[i]!);
    lanes[i] = lane;
    holders[lane] = lifetime;
  }
  const places = new Array<number>(firsts.length);
  const sorted = firsts.map((_, lane) => lane).sort((a, b) => firsts[a]! - firsts[b]!);
  sorted.forEach((lane, place) => {
    places[lane] = place;
  });
  return lanes.map((lane) => places[lane]!);
}
