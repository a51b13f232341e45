import { closeSync, existsSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { codeSections } from '../disk/elf.ts';
import type { Instruction } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';

/** A part of a file that a process has in its memory, to be run. */
export interface CodeMapping {
  readonly path: string;
  readonly address: number;
  readonly length: number;
  /** From the beginning of the file. */
  readonly offset: number;
}

const known = new Map<string, unknown>();

/**
 * File offsets of the pause instructions at which threads were seen to wait in a loop, by file version. A replaced pause changes how long such a wait takes, so
 * each run starts without any.
 */
export type KnownWaits = Map<string, Set<number>>;

function versionOf(path: string): string {
  const { mtimeMs, size } = statSync(path);
  return `${path} ${mtimeMs} ${size}`;
}

/** Calls `find` once for each part of a file, and remembers the result under the name `what`. */
export function codeIn<T>({ path, offset, length }: CodeMapping, what: string, find: (code: Buffer) => T): T {
  const key = `${what} ${versionOf(path)} ${offset} ${length}`;
  const found = known.get(key) as T | undefined;
  if (found !== undefined) return found;
  const code = Buffer.allocUnsafe(Math.max(0, Math.min(length, statSync(path).size - offset)));
  const file = openSync(path, 'r');
  try {
    readSync(file, code, 0, code.length, offset);
  } finally {
    closeSync(file);
  }
  if (PROCESSOR.instructions.needSections) clearConstants(code, path, offset);
  const result = find(code);
  known.set(key, result);
  return result;
}

/** Puts zeros in the place of all that is no code. A file without a table of sections is taken to be all code. */
function clearConstants(code: Buffer, path: string, offset: number): void {
  const sections = codeSections(path);
  if (sections.length === 0) return;
  let from = 0;
  for (const { at, length } of [...sections, { at: offset + code.length, length: 0 }]) {
    code.subarray(from, Math.max(0, at - offset)).fill(0);
    from = Math.max(from, at + length - offset);
  }
}

/** The code that a process has mapped from files. */
export function codeOf(pid: number): CodeMapping[] {
  const maps = readFileSync(`/proc/${pid}/maps`, 'latin1');
  return [...maps.matchAll(/^(\w+)-(\w+) ..x. (\w+) \S+ \d+ +(\/.*)$/gm)].map(
    ([, from, to, offset, path]) => {
      const address = Number.parseInt(from!, 16);
      const length = Number.parseInt(to!, 16) - address;
      return { path: path!, address, length, offset: Number.parseInt(offset!, 16) };
    },
  );
}

/**
 * Replaces the instructions for time and chance in mapped code by one that stops the thread, so that the simulator does their work. Returns those replaced, by their addresses.
 * `write` may write to code.
 */
export function replaceInstructions(
  mapping: CodeMapping,
  write: (address: number, bytes: Uint8Array) => void,
  waits: KnownWaits,
): Map<number, Instruction> {
  const { find, pause, stop } = PROCESSOR.instructions;
  const taken = new Map<number, Instruction>();
  const take = (at: number, instruction: Instruction) => {
    write(at, stop(instruction.length));
    taken.set(at, instruction);
  };
  const { path, address, offset, length } = mapping;
  for (const [at, instruction] of codeIn(mapping, 'instructions', find)) take(address + at, instruction);
  for (const at of waits.size === 0 ? [] : (waits.get(versionOf(path)) ?? []))
    if (at >= offset && at < offset + length) take(address + at - offset, pause);
  return taken;
}

/**
 * Notes that a thread waits in a loop at this pause, which `replaceInstructions` then replaces, too. Gives the mapped code around it, for which that is to be called again. Null: it
 * stands in no file.
 */
export function noteWait(pid: number, pause: number, waits: KnownWaits): CodeMapping | null {
  const mapping = codeOf(pid).find(({ address, length }) => address <= pause && pause < address + length);
  if (mapping === undefined || !existsSync(mapping.path)) return null;
  const version = versionOf(mapping.path);
  const places = waits.get(version) ?? new Set();
  waits.set(version, places.add(pause - mapping.address + mapping.offset));
  return mapping;
}
