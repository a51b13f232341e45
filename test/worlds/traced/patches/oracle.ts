// Compares the places that the tracer patches with the disassembly of GNU objdump.
import { execFileSync } from 'node:child_process';
import { withElfTables } from '../../../../src/worlds/traced/disk/elf.ts';
import { ARM64 } from '../../../../src/worlds/traced/processors/arm64/table.ts';
import type { Code, Processor } from '../../../../src/worlds/traced/processors/processor.ts';
import { X86_64 } from '../../../../src/worlds/traced/processors/x86-64/table.ts';
import { readCode } from '../../../../src/worlds/traced/trace/instructions.ts';

/** objdump starts this far before a place, so that it has found the instruction boundaries when it gets there. */
const LEAD_BYTES = 2_048;

/** The instructions that a patch may start with: emulated ones, system calls, and the `mov` before one. */
const X86_PATCHED = /^(rdtscp?|rdrand|rdseed|rdpid|syscall|mov +\$0x(119|ca|23),%eax)\b/;

/** Each entry names the file, the address and objdump's instruction there. */
export interface Comparison {
  readonly patched: readonly string[];
  /** Patches that start or end inside an instruction, or in data. */
  readonly wrong: readonly string[];
  /** Bytes that look like a place to patch, which objdump shows as instructions but the tracer leaves alone. */
  readonly skipped: readonly string[];
  /** The number of such bytes that are no instructions for either of them. */
  readonly lookalikes: number;
}

/** Returns the length of each patch, by offset. */
function patchesOf(processor: Processor, code: Code): Map<number, number> {
  const jumps = (['sockets', 'files', 'go'] as const).flatMap((scope) => [
    ...(processor.fastPathPatcher(code, scope)?.(-(1 << 20))?.jumps ?? []),
  ]);
  return new Map([...processor.instructions.find(code), ...jumps].map(([at, { length }]) => [at, length]));
}

/** Returns objdump's instructions around some addresses. */
function disassemble(
  objdump: string,
  path: string,
  addresses: readonly number[],
  lead = LEAD_BYTES,
): Map<number, string> {
  const ranges: { start: number; stop: number }[] = [];
  for (const address of addresses.toSorted((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last !== undefined && address - last.stop < 32 * LEAD_BYTES) last.stop = address + 32;
    else ranges.push({ start: Math.max(0, address - lead), stop: address + 32 });
  }
  const instructions = new Map<number, string>();
  for (const { start, stop } of ranges) {
    const flags = ['-dz', '--no-show-raw-insn', `--start-address=${start}`, `--stop-address=${stop}`];
    const text = execFileSync(objdump, [...flags, path], { encoding: 'utf8', maxBuffer: 1 << 28 });
    for (const [, address, instruction] of text.matchAll(/^ *([0-9a-f]+):\t(.*)$/gm))
      instructions.set(Number.parseInt(address!, 16), instruction!.replace(/\s+/g, ' ').trim());
  }
  return instructions;
}

/** Returns objdump's instructions from the start of the function around an address. Padding before that start can mislead objdump. */
function disassembleFunction(objdump: string, path: string, address: number): Map<number, string> {
  const frames = execFileSync(objdump, ['--dwarf=frames', path], { encoding: 'latin1', maxBuffer: 1 << 29 });
  const starts = [...frames.matchAll(/ pc=(\w+)\.\.(\w+)/g)]
    .map((range) => range.slice(1).map((hex) => Number.parseInt(hex, 16)))
    .flatMap(([start, end]) => (start! <= address && address < end! ? [start!] : []));
  return starts.length === 0 ? new Map() : disassemble(objdump, path, [address], address - starts[0]!);
}

/** Checks every patch for the segments of an ELF file that contain code. */
export function compareWithObjdump(path: string, architecture: string = process.arch): Comparison {
  const [processor, objdump] =
    architecture === 'arm64' ? [ARM64, 'aarch64-linux-gnu-objdump'] : [X86_64, 'objdump'];
  const [PT_LOAD, SHF_EXECINSTR] = [1, 4];
  const segments = withElfTables(path, ({ segments, sections }) =>
    segments.filter(
      ({ type, at, length }) =>
        type === PT_LOAD &&
        sections.some((each) => each.flags & SHF_EXECINSTR && each.at >= at && each.at < at + length),
    ),
  );
  const result = { patched: [] as string[], wrong: [] as string[], skipped: [] as string[], lookalikes: 0 };
  for (const { at: offset, length, address } of segments ?? []) {
    const code = readCode({ path, offset, length }, processor.instructions);
    const patches = patchesOf(processor, code);
    const candidates = new Map([
      ...patchesOf(processor, { bytes: code.bytes, canReplace: () => true }),
      ...patches,
    ]);
    const nearby = disassemble(
      objdump,
      path,
      [...candidates.keys()].map((at) => address + at),
    );
    for (const [at, bytes] of candidates) {
      const isDisputed = patches.has(at) && !nearby.has(address + at);
      const listing = isDisputed ? disassembleFunction(objdump, path, address + at) : nearby;
      const instruction = listing.get(address + at) ?? '';
      const isReal =
        processor === X86_64
          ? X86_PATCHED.test(instruction) && listing.has(address + at + bytes)
          : /^[a-z]/.test(instruction);
      const place = `${path} ${(address + at).toString(16)}: ${instruction}`;
      if (patches.has(at)) result[isReal ? 'patched' : 'wrong'].push(place);
      else if (isReal) result.skipped.push(place);
      else result.lookalikes++;
    }
  }
  return result;
}
