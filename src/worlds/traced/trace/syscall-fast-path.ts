/** Offset in the shared memory of the words by which programs answer system calls themselves (`fast-path-code.ts`), and the place of each word. */
export const OWN_CALLS_AT = 16;
export const WORDS = {
  idleRead: 0,
  idlePoll: 1,
  readable: 2,
  length: 3,
  taken: 4,
  written: 5,
  thread: 6,
  writable: 7,
};
/** Descriptors to which a program may write by itself, at most. */
export const WRITABLE = 16;

/** Offsets and sizes of the bytes that a program may read by itself, and of those that it writes: each write has its descriptor and its length before it. */
export const INCOMING_AT = 20_480;
const MAX_INCOMING = 16_384;
export const OUTGOING_AT = INCOMING_AT + MAX_INCOMING;
export const OUTGOING_BYTES = 24_576;
export const HEADER = 8;

/** The most bytes that a program writes by itself at once. */
export const MAX_WRITTEN = 4_096;

/** Time that a call takes which a program answers itself, ns. */
export const TAKES = 600;

/** In the place of a descriptor: none. Programs do ask for -1, where the real kernel refuses them. */
export const NONE = -(2 ** 31);

/** Bytes that wait to be read from a connection. */
export interface Waiting {
  readonly waiting: number;
  copy(into: Uint8Array): void;
}

/**
 * The calls that the programs of a machine answer themselves, since a stop of the thread costs far more. Nobody else runs until the thread stops, so Momus leaves these answers in the shared memory
 * beforehand: that there is nothing more to read, or no event, for which Go's scheduler asks again and again; the bytes that a connection has brought; that there is room for what is written. Each of the
 * first three is given once, so that a program that asks again and again still stops.
 */
export class SyscallFastPath {
  private readonly words: Int32Array;
  private readonly incoming: Uint8Array;
  private readonly outgoing: Buffer;

  constructor(shared: ArrayBuffer) {
    this.words = new Int32Array(shared, OWN_CALLS_AT, WORDS.writable + WRITABLE);
    this.incoming = new Uint8Array(shared, INCOMING_AT, MAX_INCOMING);
    this.outgoing = Buffer.from(shared, OUTGOING_AT, OUTGOING_BYTES);
  }

  /** `thread`: the number of the one that goes on. `read`, `poll`: descriptors of which `read` would give EAGAIN now, and `epoll_wait` nothing, or `NONE`. Nothing else is known. */
  begin(thread: number, read: number, poll: number): void {
    const { words } = this;
    words[WORDS.idleRead] = read;
    words[WORDS.idlePoll] = poll;
    words[WORDS.readable] = NONE;
    words[WORDS.length] = NONE;
    words[WORDS.thread] = thread;
    for (let i = 0; i < WRITABLE; i++) words[WORDS.writable + i] = NONE;
  }

  /** Lets the program read by itself all bytes that wait at a descriptor; false if they are too many. */
  bring(fd: number, connection: Waiting): boolean {
    const { waiting } = connection;
    if (waiting > MAX_INCOMING) return false;
    connection.copy(this.incoming);
    this.words[WORDS.length] = waiting;
    this.words[WORDS.readable] = fd;
    return true;
  }

  /** Lets the program write by itself to a descriptor, which has room for `OUTGOING_BYTES`. `i`: its place among such descriptors. */
  allow(i: number, fd: number): void {
    this.words[WORDS.writable + i] = fd;
  }

  /** How many bytes were read of what was brought. */
  taken(): number {
    const taken = this.words[WORDS.taken]!;
    this.words[WORDS.taken] = 0;
    return taken;
  }

  /** Hands over the writes of the program, in order. */
  written(write: (fd: number, bytes: Buffer) => void): void {
    const { words, outgoing } = this;
    const end = words[WORDS.written]!;
    if (end === 0) return;
    words[WORDS.written] = 0;
    for (let at = 0; at < end; ) {
      const begin = at + HEADER;
      const fd = outgoing.readInt32LE(at);
      at = begin + outgoing.readInt32LE(at + 4);
      const bytes = Buffer.allocUnsafe(at - begin);
      outgoing.copy(bytes, 0, begin, at);
      write(fd, bytes);
    }
  }
}
