import { bitOf } from './signals.ts';

/** The soft limit for a resource, and the hard one, up to which a process may raise it (getrlimit(2)). */
export interface ResourceLimit {
  readonly soft: bigint;
  readonly hard: bigint;
  /** A lower limit that the real kernel enforces, where it may not permit this one. Programs still see this one. */
  readonly real?: bigint;
}

export const RLIM_INFINITY = 0xffff_ffff_ffff_ffffn;

export const RLIMIT_CPU = 0;
export const RLIMIT_FSIZE = 1;
export const RLIMIT_CORE = 4;
export const RLIMIT_SIGPENDING = 11;

/** Resources by the names that `ulimits` of compose files have for them, in the order of their numbers. */
const NAMES = [
  ...(['cpu', 'fsize', 'data', 'stack', 'core', 'rss', 'nproc', 'nofile'] as const),
  ...(['memlock', 'as', 'locks', 'sigpending', 'msgqueue', 'nice', 'rtprio', 'rttime'] as const),
];

/** Resources whose limits the real kernel enforces for each process alone, so that they hold in each run. */
const OF_KERNEL: ReadonlySet<number> = new Set(
  (['data', 'stack', 'nofile', 'as'] as const).map((name) => NAMES.indexOf(name)),
);

/** Limits by the numbers of their resources. */
export type Limits = ReadonlyMap<number, ResourceLimit>;

/** Limits by the names of their resources; -1 is no limit. A name that no resource has is left out. */
export function limitsBy(all: readonly (readonly [name: string, soft: string, hard: string])[]): Limits {
  const known = all.filter(([name]) => (NAMES as readonly string[]).includes(name));
  return new Map(
    known.map(([name, soft, hard]) => [
      (NAMES as readonly string[]).indexOf(name),
      { soft: BigInt.asUintN(64, BigInt(soft)), hard: BigInt.asUintN(64, BigInt(hard)) },
    ]),
  );
}

/** The most open files that every real machine permits. */
const PORTABLE_FILES = 1n << 14n;

/** Lets programs see a limit of open files that may exceed the real machine's. Some servers do not start with a lower limit. */
export function withEmulatedFileLimit(limits: Limits): Limits {
  const resource = NAMES.indexOf('nofile');
  const files = limits.get(resource);
  if (files === undefined || files.hard <= PORTABLE_FILES) return limits;
  return new Map([...limits, [resource, { ...files, real: PORTABLE_FILES }]]);
}

/** The part of such limits that the real kernel enforces, or that Momus does in its place. */
export function enforcedBy(who: 'kernel' | 'momus', limits: Limits = new Map()): Limits {
  if (who === 'momus')
    return new Map([...limits].filter(([resource, { real }]) => !OF_KERNEL.has(resource) || real));
  const own = [...limits].filter(([resource]) => OF_KERNEL.has(resource));
  return new Map(
    own.map(([resource, limit]) => [resource, limit.real ? { soft: limit.real, hard: limit.real } : limit]),
  );
}

/** Characters before the limits in a line of `/proc/ID/limits`. */
const NAME_WIDTH = 26;

/** The least that a core file takes. */
const SHORTEST_CORE = 4096n;

/** Signals that may wait for a process by default, on a machine with 8 GB. */
const MAX_SIGNALS = 31_000n;

/** Signals by which a program leaves a core file: QUIT, ILL, TRAP, ABRT, BUS, FPE, SEGV, XCPU, XFSZ, SYS (signal(7)). */
const DUMPING = [3, 4, 5, 6, 7, 8, 11, 24, 25, 31].reduce((mask, signal) => mask | bitOf(signal), 0n);

/** Limits of a process that Momus enforces in place of the real kernel, whose own limits it sets to interrupt programs and to prevent core files. */
export class ResourceLimits {
  private readonly limits: Map<number, ResourceLimit>;

  constructor(limits: Iterable<readonly [number, ResourceLimit]> = []) {
    this.limits = new Map([
      [RLIMIT_CPU, { soft: RLIM_INFINITY, hard: RLIM_INFINITY }],
      [RLIMIT_FSIZE, { soft: RLIM_INFINITY, hard: RLIM_INFINITY }],
      [RLIMIT_CORE, { soft: 0n, hard: RLIM_INFINITY }],
      [RLIMIT_SIGPENDING, { soft: MAX_SIGNALS, hard: MAX_SIGNALS }],
      ...limits,
    ]);
  }

  /** The limit for a resource; undefined if the real kernel enforces it. */
  get(resource: number): ResourceLimit | undefined {
    return this.limits.get(resource);
  }

  set(resource: number, limit: ResourceLimit): void {
    this.limits.set(resource, limit);
  }

  /** Whether a program that ends by a signal leaves a core file. None is written, but its parent gets to know of it. */
  dumps(signal: number): boolean {
    return (
      signal !== 0 && (DUMPING & bitOf(signal)) !== 0n && this.limits.get(RLIMIT_CORE)!.soft >= SHORTEST_CORE
    );
  }

  /** The content of `/proc/ID/limits`, from that of the real kernel: a heading, and a line for each resource in the order of their numbers. */
  shownIn(table: string): string {
    return table
      .split('\n')
      .map((line, i) => {
        const limit = this.limits.get(i - 1);
        const shown = (value: bigint) => (value === RLIM_INFINITY ? 'unlimited' : String(value)).padEnd(21);
        return limit === undefined
          ? line
          : `${line.slice(0, NAME_WIDTH)}${shown(limit.soft)}${shown(limit.hard)}${line.slice(NAME_WIDTH + 42)}`;
      })
      .join('\n');
  }

  fork(): ResourceLimits {
    return new ResourceLimits(this.limits);
  }
}
