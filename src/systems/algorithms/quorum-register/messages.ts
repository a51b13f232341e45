import type { Digest, KeyedVersion, Version } from '../shared/versions.ts';

/** Messages between nodes. `op` is the id of the operation that a message belongs to. */
export type Message =
  | { readonly type: 'query'; readonly op: string; readonly key: string }
  | { readonly type: 'state'; readonly op: string; readonly version: Version }
  | { readonly type: 'store'; readonly op: string; readonly version: KeyedVersion }
  | { readonly type: 'stored'; readonly op: string }
  /** Newer versions from read repair or anti-entropy. They are not acknowledged. */
  | { readonly type: 'versions'; readonly versions: readonly KeyedVersion[] }
  /** The sender's digest. The receiver responds with its newer versions, and also with its own digest if `answer` is true. */
  | { readonly type: 'digest'; readonly stamps: Digest; readonly answer: boolean };
