import { SECOND } from '../../../../core/world/nanos.ts';
import { assemble } from '../../../local/clock/arm64/assemble.ts';
import { INSTRUCTION_BYTES as length } from '../../../local/clock/arm64/encodings.ts';
import type { Instruction, Instructions } from '../processor.ts';
import { PSTATE, ZERO } from './layout.ts';

/** The bits of an instruction that name the register for its result. */
const TARGET = 0b11111;

/** The condition flags: all clear says that there was a random number. */
const FLAGS = 0xf0000000;

const counter =
  (value: (time: number) => number) =>
  (target: number): Instruction => ({
    kind: 'ticks',
    length,
    answer(registers, time) {
      if (target !== ZERO) registers.set(target, value(time));
    },
  });

const chance = (target: number): Instruction => ({
  kind: 'chance',
  length,
  answer(registers, draw) {
    if (target !== ZERO) registers.setHalves(target, draw(), draw());
    registers.set(PSTATE, registers.get(PSTATE) - ((registers.int(PSTATE) & FLAGS) >>> 0));
  },
});

/** Readings of system registers (`mrs`), without their targets. The counter ticks once a nanosecond. */
const READINGS: ReadonlyMap<number, (target: number) => Instruction> = new Map([
  [0xd53be000, counter(() => SECOND)], // CNTFRQ_EL0, its frequency
  [0xd53be040, counter((time) => time)], // CNTVCT_EL0
  [0xd53be0c0, counter((time) => time)], // CNTVCTSS_EL0
  [0xd53b2400, chance], // RNDR
  [0xd53b2420, chance], // RNDRRS
]);

/** The upper half of them all. */
const READS = Uint8Array.of(0x3b, 0xd5);

/** `yield`, `wfe`, and `isb`, which Rust, PostgreSQL and MySQL take for that since it lasts longer. */
const PAUSES: readonly number[] = [0xd503203f, 0xd503205f, 0xd5033fdf];

function readingAt(code: Buffer, at: number): Instruction | undefined {
  const instruction = code.readUInt32LE(at);
  return READINGS.get((instruction & ~TARGET) >>> 0)?.(instruction & TARGET);
}

export const INSTRUCTIONS: Instructions = {
  call: assemble('svc #0').code,
  return: assemble('ret').code,
  alignment: length,
  // Linkers put constants into the segment of the code, and four bytes among millions are anything by chance.
  needSections: true,
  find(code) {
    const found = new Map<number, Instruction>();
    for (let half = code.indexOf(READS); half >= 0; half = code.indexOf(READS, half + 1)) {
      const at = half + READS.length - length;
      const reading = at % length === 0 ? readingAt(code, at) : undefined;
      if (reading !== undefined) found.set(at, reading);
    }
    return found;
  },
  refused(bytes) {
    const reading = bytes.length < length ? undefined : readingAt(bytes, 0);
    return reading?.kind === 'ticks' ? reading : undefined;
  },
  isRefusedEverywhere: false,
  pause: { kind: 'pause', length },
  isPause: (bytes) => PAUSES.includes(bytes.readUInt32LE(0)),
  // udf #0
  stop: () => new Uint8Array(length),
};
