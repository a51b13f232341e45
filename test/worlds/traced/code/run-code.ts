import { writeFileSync } from 'node:fs';
import type { MachineOptions } from '../../../../src/worlds/traced/kernel/machine-options.ts';
import { PROCESSOR } from '../../../../src/worlds/traced/processors/this-processor.ts';
import { type Finished, withMachine } from '../run-program.ts';
import { ARM64 } from './arm64.ts';
import { X86_64 } from './x86-64.ts';

export type Program = keyof typeof X86_64;

export interface Code {
  readonly code: Uint8Array;
  readonly entry: number;
}

/** Programs that do the same on each processor. */
const PROGRAMS: Readonly<Record<Program, Code>> = process.arch === 'arm64' ? ARM64 : X86_64;

/** A program of nothing but this machine code (elf(5)). */
function fileOf({ code, entry }: Code): Buffer {
  const AT = 0x400000;
  const HEADERS = 64 + 56;
  const bytes = Buffer.concat([Buffer.alloc(HEADERS), code]);
  bytes.write('\x7fELF\x02\x01\x01', 0, 'latin1');
  for (const [at, value] of [
    [16, 2], // ET_EXEC
    [18, PROCESSOR.elfMachine],
    [52, 64],
    [54, 56],
    [56, 1],
    [64, 1], // PT_LOAD
    [68, 5], // read, execute
  ] as const)
    bytes.writeUInt16LE(value, at);
  for (const [at, value] of [
    [24, AT + HEADERS + entry],
    [32, 64],
    [80, AT],
    [88, AT],
    [96, bytes.length],
    [104, bytes.length],
    [112, 4096],
  ] as const)
    bytes.writeUInt32LE(value, at);
  bytes.writeUInt32LE(1, 20);
  return bytes;
}

/** Writes machine code, or the program of this name, to an executable file. */
export function writeCode(file: string, program: Program | Code): void {
  writeFileSync(file, fileOf(typeof program === 'string' ? PROGRAMS[program] : program), { mode: 0o755 });
}

/** Runs machine code, or the program of this name, on a machine of its own. */
export function runCode(
  seed: number,
  program: Program | Code,
  options: Partial<MachineOptions> = {},
): Finished {
  return withMachine(
    seed,
    (machine, run) => {
      const file = machine.files.real('/node/program');
      writeCode(file, program);
      return run(file);
    },
    options,
  );
}
