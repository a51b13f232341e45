import type { CutMode, LinkPolicy } from '../../../core/faults/link.ts';

const CUTS: readonly (CutMode | 'none')[] = ['none', 'drop', 'reset'];

/**
 * Numbers per encoded policy: two for latency, then loss, duplication, reordering, corruption, bandwidth and cut mode.
 */
const FIELDS = 8;

/** Memory shared by the controller and the switch. A plain object, so that it can be sent to a worker. */
export interface SharedMemory {
  /** Links' policies, `FIELDS` numbers each. */
  readonly policies: Float64Array<SharedArrayBuffer>;
  /** A sequence lock per policy: incremented before and after each write, so odd during a write. */
  readonly versions: Int32Array<SharedArrayBuffer>;
  /** Per link, the numbers of packets sent and of packets lost. */
  readonly sent: Int32Array<SharedArrayBuffer>;
  readonly lost: Int32Array<SharedArrayBuffer>;
  /**
   * Per link, the number of requests to deliver its delayed packets at once, because its shaping was removed. Written
   * by `signalLinks`.
   */
  readonly flushes: Int32Array<SharedArrayBuffer>;
  /** Per link, the number of requests to reset its connections. Written by `signalLinks`. */
  readonly resets: Int32Array<SharedArrayBuffer>;
  /** A single flag that is set to 1 to stop the switch. */
  readonly stop: Int32Array<SharedArrayBuffer>;
}

export function newSharedMemory(links: number): SharedMemory {
  const integers = (count: number) =>
    new Int32Array(new SharedArrayBuffer(count * Int32Array.BYTES_PER_ELEMENT));
  return {
    policies: new Float64Array(new SharedArrayBuffer(links * FIELDS * Float64Array.BYTES_PER_ELEMENT)),
    versions: integers(links),
    sent: integers(links),
    lost: integers(links),
    flushes: integers(links + 1),
    resets: integers(links + 1),
    stop: integers(1),
  };
}

/** Publishes a link's policy. It applies from the next packet that the switch reads. */
export function writePolicy({ policies, versions }: SharedMemory, link: number, policy: LinkPolicy): void {
  const { latency, loss, duplicate, reorder, corrupt, bandwidth, cut } = policy;
  Atomics.add(versions, link, 1);
  const fields = [
    latency.base,
    latency.tail,
    loss,
    duplicate,
    reorder,
    corrupt,
    bandwidth,
    CUTS.indexOf(cut),
  ];
  policies.set(fields, link * FIELDS);
  Atomics.add(versions, link, 1);
}

/**
 * Signals a request (`flushes` or `resets`) to the switch. Increments the counter of each link, and then the last
 * element, which lets the switch detect any change with one read.
 */
export function signalLinks(counts: Int32Array, links: readonly number[]): void {
  for (const link of links) Atomics.add(counts, link, 1);
  Atomics.add(counts, counts.length - 1, 1);
}

/** Reads the counters that `signalLinks` increments, and returns the links signalled since the last read. */
export class LinkSignalReader {
  private readonly counts: Int32Array;
  private readonly seen: Int32Array;

  constructor(counts: Int32Array) {
    this.counts = counts;
    this.seen = new Int32Array(counts.length);
  }

  takeSignalled(): number[] {
    const { counts, seen } = this;
    const last = counts.length - 1;
    if (Atomics.load(counts, last) === seen[last]) return [];
    const links = [];
    for (let link = last; link >= 0; link--) {
      const count = Atomics.load(counts, link);
      if (count === seen[link]) continue;
      seen[link] = count;
      if (link < last) links.push(link);
    }
    return links;
  }
}

/** The switch's cached view of the policies. A policy is decoded again only when its version changes. */
export class PolicyReader {
  private readonly memory: SharedMemory;
  private readonly cachedVersions: Int32Array;
  private readonly cached: LinkPolicy[];

  constructor(memory: SharedMemory) {
    this.memory = memory;
    this.cachedVersions = new Int32Array(memory.versions.length).fill(-1);
    this.cached = new Array(memory.versions.length);
  }

  policy(link: number): LinkPolicy {
    const { versions } = this.memory;
    for (;;) {
      const version = Atomics.load(versions, link);
      if (version === this.cachedVersions[link]) return this.cached[link]!;
      if (version % 2 !== 0) continue;
      const policy = this.parse(link);
      if (Atomics.load(versions, link) !== version) continue;
      this.cachedVersions[link] = version;
      this.cached[link] = policy;
      return policy;
    }
  }

  private parse(link: number): LinkPolicy {
    const [base, tail, loss, duplicate, reorder, corrupt, bandwidth, cut] = this.memory.policies.subarray(
      link * FIELDS,
      (link + 1) * FIELDS,
    ) as unknown as [number, number, number, number, number, number, number, number];
    return { latency: { base, tail }, loss, duplicate, reorder, corrupt, bandwidth, cut: CUTS[cut]! };
  }
}
