/** Offset in the shared memory of the question about a path that a program has asked last, and the places of its parts from there. */
export const QUESTION_AT = 61_440;
export const PARTS = { times: 0, call: 4, flags: 8, length: 12, result: 16, path: 32, attributes: 512 };

/** How often the program may answer it by itself before it stops again: it may wait for another one to change the answer. */
const TIMES = 64;

/** A question about a file, with its answer. */
export interface PathQuestion {
  /** The number of `openat` or `newfstatat`. */
  readonly call: number;
  readonly flags: number;
  /** From the root. */
  readonly path: string;
  /** 0, or an error. */
  readonly result: number;
  /** Where the result is 0: a `struct stat`. */
  readonly attributes?: Uint8Array;
}

/** The question that a program may answer itself when it asks it again: nothing can have changed since. The C library looks for the time zone whenever a local time is wanted. */
export class StatCache {
  private readonly words: Int32Array;
  private readonly bytes: Buffer;

  constructor(shared: ArrayBuffer) {
    this.words = new Int32Array(shared, QUESTION_AT, PARTS.path / 4);
    this.bytes = Buffer.from(shared, QUESTION_AT);
  }

  /** To be called before a thread goes on; null: it may answer nothing. */
  show(question: PathQuestion | null): void {
    const { words, bytes } = this;
    words[PARTS.times / 4] = 0;
    if (question === null) return;
    const { call, flags, path, result, attributes } = question;
    const length = Buffer.byteLength(path) + 1;
    if (length > PARTS.attributes - PARTS.path) return;
    bytes[PARTS.path + bytes.write(path, PARTS.path)] = 0;
    if (attributes !== undefined) bytes.set(attributes, PARTS.attributes);
    for (const [part, value] of [
      ['call', call],
      ['flags', flags],
      ['length', length],
      ['result', result],
      ['times', TIMES],
    ] as const)
      words[PARTS[part] / 4] = value;
  }
}
