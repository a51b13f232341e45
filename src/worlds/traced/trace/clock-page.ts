import { parseVdso } from '../../local/clock/vdso.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { mapFile } from './libc.ts';
import { PlainCalls } from './plain-calls.ts';
import {
  CLOCK_STEP,
  FREE_READS_OFFSET,
  READ_STATE,
  READS_PER_YIELD,
  SHARED_BYTES,
  SHARED_PAGE_ADDRESS,
} from './shared-page-layout.ts';
import { StatCache } from './stat-cache.ts';
import { SyscallFastPath } from './syscall-fast-path.ts';
import { TrivialCalls } from './trivial-calls.ts';

/** Offset of the scratch area for substituted system call arguments, such as paths. */
const SCRATCH_AT = 4096;

const HALF = 2 ** 32;

/** The indexes of `READ_STATE` in 32-bit words. */
const MONOTONIC_LEAD = READ_STATE.monotonicLead / 4;
const WALL_LEAD = READ_STATE.wallLead / 4;
const UNTIL_STEP = READ_STATE.untilStep / 4;
const LAST = READ_STATE.last / 4;
const BEFORE_LAST = READ_STATE.beforeLast / 4;

const VDSO_FUNCTIONS = ['clock_gettime', 'gettimeofday', 'time', 'getcpu', 'getrandom'] as const;

export interface ClockPatch {
  /** The bytes to write, at offsets from the start of the vDSO. */
  readonly writes: readonly { readonly at: number; readonly bytes: Uint8Array }[];
  /** The offset of a system call instruction in the patched vDSO. */
  readonly gadget: number;
}

/** Computes the patch that makes a vDSO read the shared page. Throws if the vDSO has an unexpected layout. */
export function clockPatch(vdso: Uint8Array, clockRead: number): ClockPatch {
  const { tail, room, offsets } = parseVdso(vdso);
  const { code, labels } = PROCESSOR.clockCode(clockRead);
  if (code.length > room) throw new Error(`the vDSO has ${room} free bytes, and ${code.length} are needed`);
  if (offsets.clock_gettime === undefined) throw new Error('the vDSO has no clock_gettime');
  const jumps = VDSO_FUNCTIONS.flatMap((name) => {
    const at = offsets[name];
    if (at === undefined) return [];
    if (labels[name] === undefined) throw new Error(`Momus has no replacement for the vDSO function ${name}`);
    return [{ at, bytes: PROCESSOR.jump(vdso.subarray(at), tail + labels[name] - at) }];
  });
  return { writes: [{ at: tail, bytes: code }, ...jumps], gadget: tail + labels.gadget! };
}

/** The memory that all programs of a machine share with Momus. Only one thread runs at a time, so it needs no locks. */
export class SharedPage {
  readonly path: string;
  readonly fastPath: SyscallFastPath;
  readonly statCache: StatCache;
  readonly plainCalls: PlainCalls;
  readonly trivialCalls: TrivialCalls;
  private readonly mapped: ReturnType<typeof mapFile>;
  private readonly halves: Uint32Array;
  private readonly freeReads: Int32Array;
  /** The page as 32-bit words, for the lower halves of the words of `READ_STATE`. */
  private readonly words: Int32Array;
  private readonly scratch: Buffer;

  /** `path` must be a file of `SHARED_BYTES` bytes. */
  constructor(path: string) {
    this.path = path;
    this.mapped = mapFile(path, SHARED_BYTES);
    this.halves = new Uint32Array(this.mapped.bytes, 0, 4);
    this.freeReads = new Int32Array(this.mapped.bytes, FREE_READS_OFFSET, 2);
    this.words = new Int32Array(this.mapped.bytes);
    this.fastPath = new SyscallFastPath(this.mapped.bytes);
    this.statCache = new StatCache(this.mapped.bytes);
    this.trivialCalls = new TrivialCalls(this.mapped.bytes);
    const { instructions } = PROCESSOR;
    this.plainCalls = new PlainCalls(
      this.mapped.bytes,
      Buffer.concat([instructions.call, instructions.return]),
    );
    this.scratch = Buffer.from(this.mapped.bytes, SCRATCH_AT, SHARED_BYTES - SCRATCH_AT);
  }

  /** The time of the monotonic clock, ns. */
  get monotonic(): number {
    return this.halves[0]! + this.halves[1]! * HALF;
  }

  set monotonic(time: number) {
    this.halves[0] = time;
    this.halves[1] = time / HALF;
  }

  /** The offset of the wall clock from the monotonic clock, ns. */
  set ahead(time: bigint) {
    this.halves[2] = Number(time & 0xffff_ffffn);
    this.halves[3] = Number(time >> 32n);
  }

  /** Sets the number of upcoming clock reads that take no virtual time. */
  set freeClockReads(count: number) {
    this.freeReads[0] = count;
    this.freeReads[1] = 0;
    this.restartReadState();
  }

  /** How far a clock that programs read is ahead of virtual time, ns. */
  leadOf(clock: 'monotonic' | 'wall'): number {
    return this.words[clock === 'wall' ? WALL_LEAD : MONOTONIC_LEAD]!;
  }

  /** Advances the monotonic time, unless it is already later. Virtual time catches up with the leads, so no clock goes back. */
  advanceTo(time: number): number {
    const { words, monotonic } = this;
    if (time <= monotonic) return monotonic;
    words[MONOTONIC_LEAD] = Math.max(0, words[MONOTONIC_LEAD]! - (time - monotonic));
    words[WALL_LEAD] = Math.max(0, words[WALL_LEAD]! - (time - monotonic));
    this.monotonic = time;
    return time;
  }

  /**
   * Takes back the lead that the timestamp of a log line has added, so that later reads are as they would be without that line. A logger
   * reads the wall clock, and in Go then the monotonic clock.
   */
  forgetTimestamp(): void {
    const { words } = this;
    const isPair = words[BEFORE_LAST] === READ_STATE.wallLead && words[LAST] === READ_STATE.monotonicLead;
    if (isPair) words[MONOTONIC_LEAD]!--;
    if (isPair || words[LAST] === READ_STATE.wallLead) words[WALL_LEAD]!--;
    this.restartReadState();
  }

  private restartReadState(): void {
    this.words[UNTIL_STEP] = CLOCK_STEP.after;
    this.words[LAST] = 0;
  }

  /** Whether the running thread has read clocks so often that the vDSO makes it yield. */
  get isInClockLoop(): boolean {
    return this.freeReads[0]! < -READS_PER_YIELD;
  }

  /** Stores a NUL-terminated string, and returns its address in the tracee. `slot` is 0 or 1, for calls that take two paths. */
  putString(text: string, slot = 0): number {
    const at = slot * 8192;
    this.scratch[at + this.scratch.write(text, at, 8191)] = 0;
    return SHARED_PAGE_ADDRESS + SCRATCH_AT + at;
  }

  /** Stores bytes for the real kernel to read or modify, and returns their address in the tracee. */
  put(bytes: Uint8Array): number {
    this.scratch.set(bytes);
    return SHARED_PAGE_ADDRESS + SCRATCH_AT;
  }

  /** Reads back the bytes at the address that `put` returned. */
  get(length: number): Buffer {
    return this.scratch.subarray(0, length);
  }

  close(): void {
    this.mapped.unmap();
  }
}
