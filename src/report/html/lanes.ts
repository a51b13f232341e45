/** The times of a process's first and last activity. */
interface Lifetime {
  readonly begin: number;
  readonly end: number;
  /** The machine on which it runs, or -1. */
  readonly home: number;
}

/**
 * Assigns a lane to each process. Successive processes on the same machine (or on no machine) share a lane, like Jepsen's processes
 * 2, 12 and 22. Concurrent processes never share a lane. Lanes are sorted by the number of their first process.
 */
export function lanesOf(lifetimes: readonly Lifetime[], numbers: readonly number[]): number[] {
  const order = lifetimes.map((_, i) => i).sort((a, b) => lifetimes[a]!.begin - lifetimes[b]!.begin || a - b);
  /** The process that used each lane last. */
  const lastUsers: Lifetime[] = [];
  const firstNumbers: number[] = [];
  const lanes = new Array<number>(lifetimes.length).fill(0);
  for (const i of order) {
    const lifetime = lifetimes[i]!;
    const freeLane = lastUsers.findIndex(({ end, home }) => end <= lifetime.begin && home === lifetime.home);
    const lane = freeLane < 0 ? lastUsers.length : freeLane;
    if (freeLane < 0) firstNumbers.push(numbers[i]!);
    lanes[i] = lane;
    lastUsers[lane] = lifetime;
  }
  const positions = new Array<number>(firstNumbers.length);
  const sorted = firstNumbers.map((_, lane) => lane).sort((a, b) => firstNumbers[a]! - firstNumbers[b]!);
  sorted.forEach((lane, position) => {
    positions[lane] = position;
  });
  return lanes.map((lane) => positions[lane]!);
}
