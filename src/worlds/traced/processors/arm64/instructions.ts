import { SECOND } from '../../../../core/world/nanos.ts';
import { assemble } from '../../../local/clock/arm64/assemble.ts';
import { INSTRUCTION_BYTES as length } from '../../../local/clock/arm64/encodings.ts';
import type { Instruction, Instructions } from '../processor.ts';
import { arm64Decoder } from './decoder.ts';
import { PSTATE, ZERO } from './layout.ts';

/** The destination register field of an instruction. */
const RT_MASK = 0b11111;

/** The condition flags. RNDR clears them all on success. */
const NZCV_MASK = 0xf0000000;

const counter =
  (value: (time: number) => number) =>
  (target: number): Instruction => ({
    kind: 'ticks',
    length,
    answer(registers, time) {
      if (target !== ZERO) registers.set(target, value(time));
    },
  });

const randomNumber = (target: number): Instruction => ({
  kind: 'random',
  length,
  answer(registers, draw) {
    if (target !== ZERO) registers.setHalves(target, draw(), draw());
    registers.set(PSTATE, registers.get(PSTATE) - ((registers.int(PSTATE) & NZCV_MASK) >>> 0));
  },
});

/** The emulated `mrs` instructions, keyed by encoding without the destination. The counter ticks once per nanosecond. */
const MRS_INSTRUCTIONS: ReadonlyMap<number, (target: number) => Instruction> = new Map([
  [0xd53be000, counter(() => SECOND)], // CNTFRQ_EL0, the counter's frequency
  [0xd53be040, counter((time) => time)], // CNTVCT_EL0
  [0xd53be0c0, counter((time) => time)], // CNTVCTSS_EL0
  [0xd53b2400, randomNumber], // RNDR
  [0xd53b2420, randomNumber], // RNDRRS
]);

/** The upper two bytes that all these encodings share. */
const MRS_PREFIX = Uint8Array.of(0x3b, 0xd5);

/** `yield`, `wfe`, and `isb`, which Rust, PostgreSQL and MySQL use as a spin-wait hint because it takes longer. */
const PAUSES: readonly number[] = [0xd503203f, 0xd503205f, 0xd5033fdf];

function mrsAt(code: Buffer, at: number): Instruction | undefined {
  const instruction = code.readUInt32LE(at);
  return MRS_INSTRUCTIONS.get((instruction & ~RT_MASK) >>> 0)?.(instruction & RT_MASK);
}

export const INSTRUCTIONS: Instructions = {
  call: assemble('svc #0').code,
  return: assemble('ret').code,
  alignment: length,
  decoder: arm64Decoder,
  find(code) {
    const { bytes } = code;
    const found = new Map<number, Instruction>();
    for (let half = bytes.indexOf(MRS_PREFIX); half >= 0; half = bytes.indexOf(MRS_PREFIX, half + 1)) {
      const at = half + MRS_PREFIX.length - length;
      const mrs = at % length === 0 ? mrsAt(bytes, at) : undefined;
      if (mrs !== undefined && code.canReplace(at, length)) found.set(at, mrs);
    }
    return found;
  },
  refused(bytes) {
    const mrs = bytes.length < length ? undefined : mrsAt(bytes, 0);
    return mrs?.kind === 'ticks' ? mrs : undefined;
  },
  hasTscTrap: false,
  pause: { kind: 'pause', length },
  isPause: (bytes) => PAUSES.includes(bytes.readUInt32LE(0)),
  // udf #0
  stop: () => new Uint8Array(length),
  // brk #0, and TRAP_BRKPT
  breakpoint: { bytes: Uint8Array.of(0x00, 0x00, 0x20, 0xd4), code: 1, advance: 0 },
};
