/** The offset of the cached path query in the shared page, and the offsets of its fields. */
export const QUERY_AT = 61_440;
export const PARTS = { times: 0, call: 4, flags: 8, length: 12, result: 16, path: 32, attributes: 512 };

/** The program must stop after this many cache hits, because it may be waiting for another process to change the file. */
const MAX_HITS = 64;

/** A system call on a path, and its result. */
export interface PathQuery {
  /** The number of `openat` or `newfstatat`. */
  readonly call: number;
  readonly flags: number;
  /** An absolute path. */
  readonly path: string;
  /** 0 or an errno. */
  readonly result: number;
  /** The `struct stat`, if the call succeeded. */
  readonly attributes?: Uint8Array;
}

/**
 * Lets a program repeat its last path query without a ptrace stop, as long as nothing else has run. For example, libc stats the time
 * zone file at every local time conversion.
 */
export class StatCache {
  private readonly words: Int32Array;
  private readonly bytes: Buffer;

  constructor(shared: ArrayBuffer) {
    this.words = new Int32Array(shared, QUERY_AT, PARTS.path / 4);
    this.bytes = Buffer.from(shared, QUERY_AT);
  }

  /** Publishes the cached query before a thread resumes. Null clears the cache. */
  show(query: PathQuery | null): void {
    const { words, bytes } = this;
    words[PARTS.times / 4] = 0;
    if (query === null) return;
    const { call, flags, path, result, attributes } = query;
    const length = Buffer.byteLength(path) + 1;
    if (length > PARTS.attributes - PARTS.path) return;
    bytes[PARTS.path + bytes.write(path, PARTS.path)] = 0;
    if (attributes !== undefined) bytes.set(attributes, PARTS.attributes);
    for (const [part, value] of [
      ['call', call],
      ['flags', flags],
      ['length', length],
      ['result', result],
      ['times', MAX_HITS],
    ] as const)
      words[PARTS[part] / 4] = value;
  }
}
