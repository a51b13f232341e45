import { parseVdso } from '../../local/clock/vdso.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { mapFile } from './libc.ts';
import { PlainCalls } from './plain-calls.ts';
import { type ClockRules, FREE_LOOKS_AT, READS_PER_YIELD, SHARED_AT, SHARED_BYTES } from './shared-place.ts';
import { StatCache } from './stat-cache.ts';
import { SyscallFastPath } from './syscall-fast-path.ts';

/** Offset of the arguments that the real kernel gets in place of a program's own, such as paths. */
const TEXT_AT = 4096;

const HALF = 2 ** 32;

const FUNCTIONS = ['clock_gettime', 'gettimeofday', 'time', 'getcpu', 'getrandom'] as const;

export interface ClockPatch {
  /** Bytes to write, by their distance from the beginning of the vDSO. */
  readonly writes: readonly { readonly at: number; readonly bytes: Uint8Array }[];
  /** Where a system call stands then. */
  readonly gadget: number;
}

/** Changes that make a vDSO read the shared memory. Throws an `Error` that names what is not as expected. */
export function clockPatch(vdso: Uint8Array, rules: ClockRules): ClockPatch {
  const { tail, room, offsets } = parseVdso(vdso);
  const { code, labels } = PROCESSOR.clockCode(rules);
  if (code.length > room) throw new Error(`the vDSO has ${room} free bytes, and ${code.length} are needed`);
  if (offsets.clock_gettime === undefined) throw new Error('the vDSO has no clock_gettime');
  const jumps = FUNCTIONS.flatMap((name) => {
    const at = offsets[name];
    if (at === undefined) return [];
    if (labels[name] === undefined) throw new Error(`nothing stands in for ${name} of the vDSO`);
    return [{ at, bytes: PROCESSOR.jump(vdso.subarray(at), tail + labels[name] - at) }];
  });
  return { writes: [{ at: tail, bytes: code }, ...jumps], gadget: tail + labels.gadget! };
}

/** The memory that all programs of a machine share with Momus; only one of them runs at a time. */
export class SharedPage {
  readonly path: string;
  readonly ownCalls: SyscallFastPath;
  readonly lastQuestion: StatCache;
  readonly plainCalls: PlainCalls;
  private readonly mapped: ReturnType<typeof mapFile>;
  private readonly halves: Uint32Array;
  private readonly free: Int32Array;
  private readonly text: Buffer;

  /** `path`: a file of `SHARED_BYTES` bytes. */
  constructor(path: string) {
    this.path = path;
    this.mapped = mapFile(path, SHARED_BYTES);
    this.halves = new Uint32Array(this.mapped.bytes, 0, 4);
    this.free = new Int32Array(this.mapped.bytes, FREE_LOOKS_AT, 2);
    this.ownCalls = new SyscallFastPath(this.mapped.bytes);
    this.lastQuestion = new StatCache(this.mapped.bytes);
    const { instructions } = PROCESSOR;
    this.plainCalls = new PlainCalls(
      this.mapped.bytes,
      Buffer.concat([instructions.call, instructions.return]),
    );
    this.text = Buffer.from(this.mapped.bytes, TEXT_AT, SHARED_BYTES - TEXT_AT);
  }

  /** The time of the monotonic clock, ns. */
  get monotonic(): number {
    return this.halves[0]! + this.halves[1]! * HALF;
  }

  set monotonic(time: number) {
    this.halves[0] = time;
    this.halves[1] = time / HALF;
  }

  /** How far the wall clock is ahead of it, ns. */
  set ahead(time: bigint) {
    this.halves[2] = Number(time & 0xffff_ffffn);
    this.halves[3] = Number(time >> 32n);
  }

  /** So many looks at a clock from now on take no time. */
  set freeLooks(count: number) {
    this.free[0] = count;
    this.free[1] = 0;
  }

  /** Whether the running thread has read clocks so often that the vDSO makes it yield. */
  get isInClockLoop(): boolean {
    return this.free[0]! < -READS_PER_YIELD;
  }

  /** Puts a text, with a zero behind it, where programs can read it; gives its address there. `slot`: 0 or 1, for calls that take two. */
  say(text: string, slot = 0): number {
    const at = slot * 8192;
    this.text[at + this.text.write(text, at, 8191)] = 0;
    return SHARED_AT + TEXT_AT + at;
  }

  /** Puts bytes where the real kernel can read and change them; gives their address for programs. */
  put(bytes: Uint8Array): number {
    this.text.set(bytes);
    return SHARED_AT + TEXT_AT;
  }

  /** The value that stands there now. */
  get(length: number): Buffer {
    return this.text.subarray(0, length);
  }

  close(): void {
    this.mapped.unmap();
  }
}
