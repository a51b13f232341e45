import { PROCESSOR } from '../processors/this-processor.ts';
import { addressOf } from './libc.ts';
import { loadRoutine } from './native-code.ts';
import { numberedCall } from './system-calls.ts';

/** An entry has six 64-bit words: the number of the call, four arguments, and the result. A negative number ends the batch. */
const WORDS = 6;
const RESULT = 5;

const MAX_CALLS = 8;

/**
 * Runs several of Momus's own system calls in one FFI call. A ptrace stop needs four system calls, and the FFI overhead is about as high as
 * the cost of each.
 */
export class CallBatch {
  private readonly halves = new Int32Array(new ArrayBuffer(8 * WORDS * (MAX_CALLS + 1)));
  private readonly address = addressOf(this.halves);
  private readonly routine: ((entries: number) => void) | null;
  private length = 0;

  /** Falls back to one FFI call per system call if there is no `code` or memory cannot be made executable. */
  constructor(code: Uint8Array | null = PROCESSOR.batchCode?.() ?? null) {
    this.routine = code && loadRoutine(code, 'void');
  }

  /** Appends a call, and returns its index. Arguments must not be negative. */
  add(call: number, a: number, b: number, c: number, d: number): number {
    const at = WORDS * this.length;
    this.set(at, call);
    this.set(at + 1, a);
    this.set(at + 2, b);
    this.set(at + 3, c);
    this.set(at + 4, d);
    return this.length++;
  }

  /** Makes all calls in order, even after one has failed, and empties the batch. The batch must not be empty. */
  run(): void {
    const end = WORDS * this.length;
    this.length = 0;
    this.halves[2 * end + 1] = -1;
    if (this.routine !== null) this.routine(this.address);
    else for (let at = 0; at < end; at += WORDS) this.runEntry(at);
  }

  /** Returns the 32-bit result or negative errno of a call in the last batch. */
  result(index: number): number {
    return this.halves[2 * (WORDS * index + RESULT)]!;
  }

  private runEntry(at: number): void {
    const word = (i: number) => (this.halves[2 * (at + i)]! >>> 0) + this.halves[2 * (at + i) + 1]! * 2 ** 32;
    this.set(at + RESULT, numberedCall(word(0), word(1), word(2), word(3), word(4)));
  }

  private set(word: number, value: number): void {
    this.halves[2 * word] = value;
    this.halves[2 * word + 1] = value / 2 ** 32;
  }
}
