import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { regionsOf } from '../../../core/runtime/regions.ts';
import type { Code, Instruction } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { FunctionBounds } from '../symbols/function-bounds.ts';
import { CodeMap } from './code-map.ts';

/** An executable mapping of a file in a process. */
export interface CodeMapping {
  readonly path: string;
  readonly address: number;
  readonly length: number;
  /** The file offset of the mapping. */
  readonly offset: number;
  /** Whether a write to the mapping would change the file. */
  readonly isShared?: boolean;
}

const scanCache = new Map<string, unknown>();

/**
 * The file offsets of the pause instructions in known spin loops, by file version. Each run starts with an empty map, because
 * trapping a pause changes the timing of its loop.
 */
export type SpinLoopPauses = Map<string, Set<number>>;

function versionOf(path: string): string {
  const { mtimeMs, size } = statSync(path);
  return `${path} ${mtimeMs} ${size}`;
}

/** The code that was read last. Each new mapping is scanned twice in a row, and a large one should not stay in memory afterwards. */
let lastRead: { readonly key: string; readonly code: WeakRef<Code> } | undefined;

/** Applies `find` to the code of a mapping. The result is cached by `scanName`, file version and range. */
export function scanCode<T>(mapping: CodeMapping, scanName: string, find: (code: Code) => T): T {
  const key = `${versionOf(mapping.path)} ${mapping.offset} ${mapping.length}`;
  const cached = scanCache.get(`${scanName} ${key}`) as T | undefined;
  if (cached !== undefined) return cached;
  const code = (lastRead?.key === key ? lastRead.code.deref() : undefined) ?? readCode(mapping);
  lastRead = { key, code: new WeakRef(code) };
  const result = find(code);
  scanCache.set(`${scanName} ${key}`, result);
  return result;
}

/** Reads a part of a file as machine code for an architecture. */
export function readCode(
  { path, offset, length }: Omit<CodeMapping, 'address'>,
  { decoder } = PROCESSOR.instructions,
): Code {
  const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, statSync(path).size - offset)));
  const file = openSync(path, 'r');
  try {
    readSync(file, bytes, 0, bytes.length, offset);
  } finally {
    closeSync(file);
  }
  return new CodeMap(bytes, new FunctionBounds(path, offset), decoder(bytes));
}

/** Lists the executable file mappings of a process. */
export function codeMappingsOf(pid: number): CodeMapping[] {
  return regionsOf(pid)
    .filter(({ permissions, name }) => permissions.includes('x') && name.startsWith('/'))
    .map(({ start, end, offset, name }) => ({ path: name, address: start, length: end - start, offset }));
}

/**
 * Replaces the instructions that read time or randomness, and known spin-loop pauses, with a trap, so that Momus can emulate them. Returns the
 * original instructions by address. `write` must be able to write to code.
 */
export function replaceInstructions(
  mapping: CodeMapping,
  write: (address: number, bytes: Uint8Array) => void,
  spinLoops: SpinLoopPauses,
): Map<number, Instruction> {
  const { find, pause, stop: trapBytes } = PROCESSOR.instructions;
  const replaced = new Map<number, Instruction>();
  const replace = (at: number, instruction: Instruction) => {
    write(at, trapBytes(instruction.length));
    replaced.set(at, instruction);
  };
  const { path, address, offset, length } = mapping;
  for (const [at, instruction] of scanCode(mapping, 'instructions', find)) replace(address + at, instruction);
  for (const at of spinLoops.size === 0 ? [] : (spinLoops.get(versionOf(path)) ?? []))
    if (at >= offset && at < offset + length) replace(address + at - offset, pause);
  return replaced;
}

/**
 * Records that the pause instruction at this address is part of a spin loop. Returns its mapping, which the caller must pass to
 * `replaceInstructions` again, or null if the code is not backed by a file.
 */
export function recordSpinLoop(pid: number, pause: number, spinLoops: SpinLoopPauses): CodeMapping | null {
  const mapping = codeMappingsOf(pid).find(
    ({ address, length }) => address <= pause && pause < address + length,
  );
  if (mapping === undefined || !existsSync(mapping.path)) return null;
  const version = versionOf(mapping.path);
  const offsets = spinLoops.get(version) ?? new Set();
  spinLoops.set(version, offsets.add(pause - mapping.address + mapping.offset));
  return mapping;
}
