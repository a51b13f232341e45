import { SHARED_PAGE_ADDRESS } from './shared-page-layout.ts';

/** The offset of the `PlainCalls` area in the shared page, and the offsets of its fields. */
export const PLAIN_CALLS_OFFSET = 1_024;
export const PLAIN_CALLS_FIELDS = { times: 0, address: 8, code: 16, simulated: 32 };

/** The address of the system call stub in the tracee. */
export const PLAIN_STUB_ADDRESS = SHARED_PAGE_ADDRESS + PLAIN_CALLS_OFFSET + PLAIN_CALLS_FIELDS.code;

/** The number of descriptors that the bitmap covers. Databases use hundreds. */
export const BITMAP_DESCRIPTORS = 1_024;

/** The program must stop after this many calls, because it may be waiting for another process to write to a file. */
const MAX_CALLS = 256;

/**
 * Lets a program read, duplicate and close real files without a ptrace stop, since no other process is affected. The shared page
 * holds a bitmap of the emulated descriptors, and a stub from which the seccomp filter allows these calls. `code` is that stub: a
 * system call instruction and a return.
 */
export class PlainCalls {
  private readonly times: Int32Array;
  private readonly simulated: Int32Array;
  /** The value of `times` when it was last set or checked. */
  private knownTimes = 0;
  private hasUnreportedCalls = false;

  constructor(shared: ArrayBuffer, code: Uint8Array) {
    this.times = new Int32Array(shared, PLAIN_CALLS_OFFSET + PLAIN_CALLS_FIELDS.times, 1);
    this.simulated = new Int32Array(
      shared,
      PLAIN_CALLS_OFFSET + PLAIN_CALLS_FIELDS.simulated,
      BITMAP_DESCRIPTORS / 32,
    );
    new DataView(shared).setBigUint64(
      PLAIN_CALLS_OFFSET + PLAIN_CALLS_FIELDS.address,
      BigInt(PLAIN_STUB_ADDRESS),
      true,
    );
    new Uint8Array(shared, PLAIN_CALLS_OFFSET + PLAIN_CALLS_FIELDS.code).set(code);
  }

  /**
   * Starts a time slice. `simulated` is the bitmap of emulated descriptors, whose calls are still traced. With null, all calls are
   * traced.
   */
  begin(simulated: Int32Array | null): void {
    if (simulated !== null) this.simulated.set(simulated);
    this.hasUnreportedCalls = this.wasUsed();
    this.knownTimes = simulated === null ? 0 : MAX_CALLS;
    this.times[0] = this.knownTimes;
  }

  /** Whether a program may have made a plain call since the last check. */
  wasUsed(): boolean {
    const wasUsed = this.hasUnreportedCalls || this.times[0] !== this.knownTimes;
    this.hasUnreportedCalls = false;
    this.knownTimes = this.times[0]!;
    return wasUsed;
  }
}
