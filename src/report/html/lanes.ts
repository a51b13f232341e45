/** When a process did something first and last. */
interface Life {
  readonly begin: number;
  readonly end: number;
  /** The machine on which it lives, if any; else -1. */
  readonly home: number;
}

/**
 * The lane of each process. Processes that follow each other on one machine, or on none, share one (Jepsen's 2, 12, 22 ...), those at work
 * together never do; lanes are in the order of their first processes' numbers.
 */
export function lanesOf(lives: readonly Life[], numbers: readonly number[]): number[] {
  const order = lives.map((_, i) => i).sort((a, b) => lives[a]!.begin - lives[b]!.begin || a - b);
  /** The process that used each lane last. */
  const holders: Life[] = [];
  const firsts: number[] = [];
  const lanes = new Array<number>(lives.length).fill(0);
  for (const i of order) {
    const life = lives[i]!;
    const free = holders.findIndex(({ end, home }) => end <= life.begin && home === life.home);
    const lane = free < 0 ? holders.length : free;
    if (free < 0) firsts.push(numbers[i]!);
    lanes[i] = lane;
    holders[lane] = life;
  }
  const places = new Array<number>(firsts.length);
  const sorted = firsts.map((_, lane) => lane).sort((a, b) => firsts[a]! - firsts[b]!);
  sorted.forEach((lane, place) => {
    places[lane] = place;
  });
  return lanes.map((lane) => places[lane]!);
}
