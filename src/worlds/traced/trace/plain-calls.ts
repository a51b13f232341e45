import { SHARED_AT } from './shared-place.ts';

/** Offset in the shared memory of all that belongs to calls about plain files, and the places of its parts from there. */
export const PLAIN_AT = 1_024;
export const PLAIN_PARTS = { times: 0, address: 8, code: 16, simulated: 32 };

/** Where programs find the code for such calls. */
export const PLAIN_CODE_AT = SHARED_AT + PLAIN_AT + PLAIN_PARTS.code;

/** Descriptors that are known there: the first ones. Databases have hundreds. */
export const FIRST_DESCRIPTORS = 1_024;

/** So many calls pass until the next one stops: a program may wait for others to write to a file. */
const TIMES = 256;

/**
 * The descriptors of a program behind which there are real files. The real kernel reads, copies and closes these without a stop, since that concerns nobody else. The filter lets these calls pass where
 * they are made by `code`: a system call, and the way back.
 */
export class PlainCalls {
  private readonly times: Int32Array;
  private readonly simulated: Int32Array;

  constructor(shared: ArrayBuffer, code: Uint8Array) {
    this.times = new Int32Array(shared, PLAIN_AT + PLAIN_PARTS.times, 1);
    this.simulated = new Int32Array(shared, PLAIN_AT + PLAIN_PARTS.simulated, FIRST_DESCRIPTORS / 32);
    new DataView(shared).setBigUint64(PLAIN_AT + PLAIN_PARTS.address, BigInt(PLAIN_CODE_AT), true);
    new Uint8Array(shared, PLAIN_AT + PLAIN_PARTS.code).set(code);
  }

  /** To be called before a thread goes on. `simulated`: a bit for each of the first descriptors at which its program has to stop; null: it stops at all. */
  begin(simulated: Int32Array | null): void {
    if (simulated !== null) this.simulated.set(simulated);
    this.times[0] = simulated === null ? 0 : TIMES;
  }
}
