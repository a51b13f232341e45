import { isUtf8 } from 'node:buffer';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { Registers } from '../processors/registers.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { BEHIND_PLAIN } from '../trace/filter.ts';
import { readMemory, readShortText, readWords, writeMemory } from '../trace/libc.ts';
import type { Tracee } from '../trace/tracee.ts';
import { badAddress, CallError } from './call-error.ts';
import { ERRNO } from './errno.ts';
import { PASS_THROUGH } from './kernel.ts';

/** Results by which the kernel begins a call anew (ERESTARTSYS to ERESTART_RESTARTBLOCK). */
const FIRST_RESTART = -516;
const LAST_RESTART = -512;

const PAGE_SIZE = 4096;
const NOTHING = Buffer.alloc(0);

const PLACES = PROCESSOR.registers;
const ARGUMENTS = PLACES.arguments;

/** The registers of the thread for which the real kernel makes a call. Nothing else runs meanwhile. */
const saved = new Registers();

/** A thread that stands at a system call: what it asks for, its memory, and the real kernel's answer. */
export class TracedThread {
  readonly tracee: Tracee;
  call = -1;
  isMade = false;

  constructor(tracee: Tracee) {
    this.tracee = tracee;
  }

  /** The number of the call at which it has stopped. */
  protected get askedCall(): number {
    return this.tracee.look().int(PLACES.call);
  }

  argument(i: number): number {
    return this.tracee.registers.get(ARGUMENTS[i]!);
  }

  int(i: number): number {
    return this.tracee.registers.int(ARGUMENTS[i]!);
  }

  long(i: number): number {
    return this.tracee.registers.long(ARGUMENTS[i]!);
  }

  read(address: number, length: number): Buffer {
    return readMemory(this.tracee.tid, address, length);
  }

  copy(address: number, length: number): Buffer {
    const bytes = this.read(address, length);
    if (bytes.length < length) throw badAddress();
    return Buffer.from(bytes);
  }

  readInt(address: number): number {
    const words = readWords(this.tracee.tid, address, 1);
    if (words === null) throw badAddress();
    return words[0]!;
  }

  readDuration(address: number): Nanos {
    const words = readWords(this.tracee.tid, address, 4);
    if (words === null) throw badAddress();
    const nanos = words[2]!;
    if (words[1]! < 0 || words[3] !== 0 || nanos < 0 || nanos >= SECOND) throw new CallError(ERRNO.EINVAL);
    return ((words[0]! >>> 0) + words[1]! * 2 ** 32) * SECOND + nanos;
  }

  write(address: number, bytes: Uint8Array): boolean {
    return writeMemory(this.tracee.tid, address, bytes);
  }

  put(address: number, bytes: Uint8Array): void {
    if (!this.write(address, bytes)) throw badAddress();
  }

  putInt(address: number, value: number): void {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32LE(value);
    this.put(address, bytes);
  }

  text(address: number): string {
    const short = readShortText(this.tracee.tid, address);
    if (short !== null) return short;
    let text = NOTHING;
    for (let at = address; text.length < PAGE_SIZE; ) {
      const bytes = this.read(at, PAGE_SIZE - (at % PAGE_SIZE));
      const end = bytes.indexOf(0);
      text = Buffer.concat([text, end < 0 ? bytes : bytes.subarray(0, end)]);
      if (end >= 0 || bytes.length === 0) break;
      at += bytes.length;
    }
    if (!isUtf8(text)) throw new CallError(ERRNO.EILSEQ);
    return text.toString();
  }

  /** Sets the result of its call, for when it goes on. */
  protected result(result: number): void {
    if (result >= FIRST_RESTART && result <= LAST_RESTART) this.tracee.rewind(this.call);
    else this.tracee.answer(result);
  }

  /** Has the real kernel make a call, up to its end. The registers are then what they were. */
  protected ask(changed: Readonly<Record<number, number>>, call: number): number {
    const { tracee } = this;
    const before = saved.copy(tracee.registers);
    if (this.isMade) return this.askAgain(before, changed, call);
    this.prepare(changed, call);
    tracee.runToSyscall();
    return this.endCall(before);
  }

  /** It stands behind its call, which was made already: from there it makes another. */
  private askAgain(before: Registers, changed: Readonly<Record<number, number>>, call: number): number {
    const args = ARGUMENTS.map((register, i) => changed[i] ?? before.get(register));
    return this.tracee.inject(before.get(PLACES.counter) - PROCESSOR.instructions.call.length, call, ...args);
  }

  /** Whether its program itself puts back the path of the call at which it stands (`x86-64/stat-cache-code.ts`): the real kernel may get another one. */
  get restoresPath(): boolean {
    return !this.isMade && this.tracee.registers.get(PLACES.counter) === BEHIND_PLAIN;
  }

  /** The real kernel is to make the call with other arguments, without a stop at its end. */
  passWith(changed: Readonly<Record<number, number>>): typeof PASS_THROUGH {
    this.prepare(changed, this.call);
    return PASS_THROUGH;
  }

  /** The call that is made when it goes on. */
  protected prepare(changed: Readonly<Record<number, number>>, call: number): void {
    const registers = this.tracee.change();
    for (let i = 0; i < ARGUMENTS.length; i++) {
      const value = changed[i];
      if (value !== undefined) registers.set(ARGUMENTS[i]!, value);
    }
    registers.set(PLACES.call, call);
  }

  /** It stands at the end of a call: gives its result, and the registers from before. */
  protected endCall(before: Registers): number {
    const { tracee } = this;
    this.isMade = true;
    const result = tracee.look().long(PLACES.result);
    tracee.change().copy(before);
    return result;
  }
}
