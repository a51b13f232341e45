import { laterKeys, type Stamps, withStamp } from './stamps.ts';
import { isLater, NEVER, type Timestamp } from './timestamp.ts';

/** A value with the timestamp of its write. */
export interface Version {
  readonly ts: Timestamp;
  readonly value: unknown;
}

export interface KeyedVersion extends Version {
  readonly key: string;
}

/** The timestamps of a replica's keys, by key range. */
export type Digest = Readonly<Record<string, Stamps>>;

/** The version of a key that was never written. */
export const NO_VERSION: Version = { ts: NEVER, value: null };

/** A replica's registers: the latest known version of each key. */
export class Versions {
  private readonly byKey = new Map<string, KeyedVersion>();
  /** The position of each key in the order of `byKey`. */
  private readonly positions = new Map<string, number>();
  private added = 0;
  private digest: Digest = {};
  private readonly rangeOf: (key: string) => string;

  /** Keys that different replicas store need different ranges, or else no two digests would agree. */
  constructor(rangeOf: (key: string) => string = () => 'all') {
    this.rangeOf = rangeOf;
  }

  get(key: string): Version {
    return this.byKey.get(key) ?? NO_VERSION;
  }

  /** Stores a version if it is later than the key's current version. Returns true if it was stored. */
  keep(version: KeyedVersion): boolean {
    if (!isLater(version.ts, this.get(version.key).ts)) return false;
    if (!this.byKey.has(version.key)) this.positions.set(version.key, this.added++);
    this.byKey.set(version.key, version);
    this.stamp(version.key, version.ts);
    return true;
  }

  forget(key: string): void {
    this.byKey.delete(key);
    this.stamp(key, NEVER);
  }

  all(): KeyedVersion[] {
    return [...this.byKey.values()];
  }

  stamps(): Digest {
    return this.digest;
  }

  /** The versions that a replica with this digest lacks, in the ranges that it stores. */
  laterThan(remote: Digest, stores: (range: string) => boolean = () => true): KeyedVersion[] {
    return Object.entries(this.digest)
      .flatMap(([range, stamps]) => (stores(range) ? laterKeys(stamps, remote[range] ?? {}) : []))
      .sort((a, b) => this.positions.get(a)! - this.positions.get(b)!)
      .map((key) => this.byKey.get(key)!);
  }

  private stamp(key: string, ts: Timestamp): void {
    const range = this.rangeOf(key);
    this.digest = { ...this.digest, [range]: withStamp(this.digest[range] ?? {}, key, ts) };
  }
}
