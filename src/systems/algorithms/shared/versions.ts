import { isLater, NEVER, type Timestamp } from './timestamp.ts';

/** A value with the timestamp of its write. */
export interface Version {
  readonly ts: Timestamp;
  readonly value: unknown;
}

export interface KeyedVersion extends Version {
  readonly key: string;
}

/** A replica's digest: the timestamp of each key. */
export type Stamps = Readonly<Record<string, Timestamp>>;

/** The version of a key that was never written. */
export const NO_VERSION: Version = { ts: NEVER, value: null };

/** A replica's registers: the latest known version of each key. */
export class Versions {
  private readonly byKey = new Map<string, KeyedVersion>();

  get(key: string): Version {
    return this.byKey.get(key) ?? NO_VERSION;
  }

  /** Stores a version if it is later than the key's current version. Returns true if it was stored. */
  keep(version: KeyedVersion): boolean {
    if (!isLater(version.ts, this.get(version.key).ts)) return false;
    this.byKey.set(version.key, version);
    return true;
  }

  forget(key: string): void {
    this.byKey.delete(key);
  }

  all(): KeyedVersion[] {
    return [...this.byKey.values()];
  }

  stamps(): Stamps {
    return Object.fromEntries(this.all().map(({ key, ts }) => [key, ts]));
  }

  /** The versions that a replica with these stamps lacks. */
  laterThan(stamps: Stamps): KeyedVersion[] {
    return this.all().filter(({ key, ts }) => isLater(ts, stamps[key] ?? NEVER));
  }
}
