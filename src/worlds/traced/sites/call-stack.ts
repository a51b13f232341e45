import { basename } from 'node:path';
import { lastAtMost } from '../../../core/binary-search.ts';
import { nameHash } from '../../../core/coverage/feature-hash.ts';
import { regionsOf } from '../../../core/runtime/regions.ts';
import type { Process, Thread } from '../kernel/kernel.ts';
import type { Registers } from '../processors/registers.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { CodeFile } from '../symbols/code-file.ts';
import { demangle } from '../symbols/demangle.ts';
import type { FrameRule } from '../symbols/frame-table.ts';

/**
 * The maximum stack depth. It is enough to get past Go's standard library, and small enough that distant callers do not split one
 * site into many.
 */
const MAX_FRAMES = 12;
const DESCRIBED_FRAMES = 4;
const PAGE_SIZE = 4_096;

const IS_X86 = process.arch === 'x64';
/** The index of rbp or x29 in `Registers`. */
const FRAME_POINTER = IS_X86 ? 4 : 29;

/** A thread that is stopped at a system call. */
export type Caller = Pick<
  Thread,
  'process' | 'tracee' | 'argument' | 'int' | 'read' | 'copy' | 'text' | 'mustFail'
>;

/** One frame of a native stack. */
export interface Frame {
  /** The name of the executable or library, and a hash of that name without its version. */
  readonly module: string;
  readonly moduleHash: number;
  /** The offset of the instruction in that file. */
  readonly offset: number;
  readonly function: string | null;
  /** See `CodeInfo`. */
  readonly isDependency: boolean;
}

interface Mapping {
  readonly start: number;
  readonly end: number;
  readonly offset: number;
  /** Empty for anonymous memory, such as the code of a JIT compiler. */
  readonly path: string;
  readonly module: string;
  file?: CodeFile;
}

/** Caches the executable mappings of each process. `image` changes with each execve(2), which invalidates the entry. */
const mappingCache = new WeakMap<
  Process,
  { readonly image: unknown; readonly mappings: readonly Mapping[] }
>();

/**
 * Returns the innermost frames of a thread that is stopped at a system call. Uses `.eh_frame` on x86-64, and otherwise frame
 * pointers. Stops at generated code.
 */
export function callStack(thread: Caller): Frame[] {
  const position = positionIn(thread.tracee.registers);
  return unwind(thread, { ...position, pc: originalCounter(thread, position.pc) }, MAX_FRAMES, 'at');
}

/** The registers from which a stack is unwound. */
export interface Position {
  readonly pc: number;
  readonly sp: number;
  readonly fp: number;
}

/** The position of a thread at any ptrace stop. */
export function positionOf({ tracee }: Caller): Position {
  return positionIn(tracee.readRegisters());
}

function positionIn(registers: Registers): Position {
  const { counter, stack } = PROCESSOR.registers;
  return { pc: registers.get(counter), sp: registers.get(stack), fp: registers.get(FRAME_POINTER) };
}

/** Returns the frames of a thread that a signal has interrupted at a position. */
export function stackAt(thread: Caller, { pc, sp, fp }: Position, depth: number): Frame[] {
  return withFreshMappings(thread, () => {
    // After a call through a bad pointer, only the return address is known.
    if (IS_X86 && mappingAt(thread, pc, 0) === undefined)
      return unwind(thread, { pc: stackReader(thread)(sp) ?? 0, sp: sp + 8, fp }, depth, 'search');
    return unwind(thread, { pc: originalCounter(thread, pc) + 1, sp, fp }, depth, 'search');
  });
}

/** The code that calls rt_sigreturn(2), to which every signal handler returns. */
const SIGNAL_RETURN = IS_X86 ? /^(48c7c0|b8)0f0000000f05/ : /^681180d2010000d4/;
const MAX_HANDLER_FRAMES = 256;

/** Whether the stack of a stopped thread leads back to the delivery of a signal. False if it cannot be unwound that far. */
export function isInSignalHandler(thread: Caller): boolean {
  const { pc, ...position } = positionOf(thread);
  let isFound = false;
  const onReturn = (address: number): void => {
    isFound ||= SIGNAL_RETURN.test(thread.read(address, 9).toString('hex'));
  };
  withFreshMappings(thread, () =>
    unwind(
      thread,
      { ...position, pc: originalCounter(thread, pc) + 1 },
      MAX_HANDLER_FRAMES,
      'search',
      onReturn,
    ),
  );
  return isFound;
}

/** Whether a stopped thread is in glibc's dynamic loader. */
export function isInLoader(thread: Caller): boolean {
  const pc = originalCounter(thread, positionOf(thread).pc);
  return /^ld-(linux|\d)/.test(mappingAt(thread, pc, 0)?.module ?? '');
}

function unwind(
  thread: Caller,
  from: Position,
  depth: number,
  lookUp: 'at' | 'search',
  onReturn?: (address: number) => void,
): Frame[] {
  const word = stackReader(thread);
  const frames: Frame[] = [];
  let pc: number | null = from.pc;
  let { sp } = from;
  let fp: number | null = from.fp;
  while (pc !== null && frames.length < depth) {
    // Look up `pc - 1`: a return address follows its call, which may be the last instruction of a function.
    const mapping = mappingAt(thread, pc - 1, frames.length);
    if (mapping === undefined || mapping.path === '') break;
    const offset = pc - 1 - mapping.start + mapping.offset;
    mapping.file ??= CodeFile.open(mapping.path);
    const place = mapping.file[lookUp](offset);
    const { module } = mapping;
    frames.push({
      module,
      moduleHash: nameHash(module),
      offset,
      function: place.function,
      isDependency: place.isDependency,
    });
    const rule: FrameRule | 'unknown' = (IS_X86 ? place.rule : null) ?? BY_FRAME_POINTER;
    if (rule === 'unknown') break;
    const base: number | null = rule.base === 'rsp' ? sp : fp;
    if (base === null || base + rule.offset <= sp) break;
    sp = base + rule.offset;
    if (rule.savedRbp !== null) fp = word(sp + rule.savedRbp);
    pc = word(sp - 8);
    if (pc !== null) onReturn?.(pc);
  }
  return frames;
}

/** Describes the innermost frames of a stopped thread, as in `spin < main`. */
export function describePlace(thread: Caller): string {
  thread.tracee.readRegisters();
  const frames = withFreshMappings(thread, () => callStack(thread)).slice(0, DESCRIBED_FRAMES);
  return frames.map(frameName).join(' < ') || 'generated code or the vDSO';
}

/** A frame's function or, in a stripped file, its offset. */
export function frameName(frame: Frame): string {
  return frame.function === null
    ? `${frame.module}+0x${frame.offset.toString(16)}`
    : demangle(frame.function);
}

/** The cached mappings stay as they are, since they affect the sites of later calls. */
function withFreshMappings({ process }: Caller, read: () => Frame[]): Frame[] {
  const cached = mappingCache.get(process);
  mappingCache.delete(process);
  const frames = read();
  if (cached === undefined) mappingCache.delete(process);
  else mappingCache.set(process, cached);
  return frames;
}

const BY_FRAME_POINTER: FrameRule = { base: 'rbp', offset: 16, savedRbp: -16 };

/**
 * Returns the address after the system call in the original program. In a fast-path stub, it follows the jump back, which may come
 * after a `cmp rax, imm32`.
 */
function originalCounter(thread: Caller, pc: number): number {
  if (!IS_X86 || mappingAt(thread, pc - 1, 0)?.path !== '') return pc;
  const code = thread.read(pc, 11);
  const jump = code.length === 11 && code.readUInt16LE(0) === 0x3d48 ? 6 : 0;
  return code.length === 11 && code[jump] === 0xe9 ? pc + jump + 5 + code.readInt32LE(jump + 1) : pc;
}

/** Reads words of the stack, one page at a time. */
function stackReader(thread: Caller): (address: number) => number | null {
  let start = -1;
  let page: Buffer = Buffer.alloc(0);
  return (address) => {
    const pageOffset = address % PAGE_SIZE;
    if (address % 8 !== 0 || !Number.isSafeInteger(address) || address < PAGE_SIZE) return null;
    if (address - pageOffset !== start) {
      start = address - pageOffset;
      page = thread.read(start, PAGE_SIZE);
    }
    return page.length < PAGE_SIZE
      ? null
      : page.readUInt32LE(pageOffset) + page.readUInt32LE(pageOffset + 4) * 2 ** 32;
  };
}

/**
 * Finds the mapping of an address. An unknown address reloads the mappings, because a library may have been loaded. That is skipped
 * for outer frames, whose addresses are often garbage.
 */
function mappingAt({ process, tracee }: Caller, address: number, depth: number): Mapping | undefined {
  const cached = mappingCache.get(process);
  const isCurrent = cached?.image === process.instructions;
  const found = isCurrent ? find(cached.mappings, address) : undefined;
  if (found !== undefined || (isCurrent && (address < PAGE_SIZE || depth > 2))) return found;
  const mappings = executableMappings(tracee.tid);
  mappingCache.set(process, { image: process.instructions, mappings });
  return find(mappings, address);
}

function find(mappings: readonly Mapping[], address: number): Mapping | undefined {
  const mapping = mappings[lastAtMost(mappings.length, (i) => mappings[i]!.start, address)];
  return mapping !== undefined && address < mapping.end ? mapping : undefined;
}

function executableMappings(tid: number): Mapping[] {
  return regionsOf(tid)
    .filter(({ permissions }) => permissions.includes('x'))
    .map(({ start, end, offset, name }) => {
      const path = name.startsWith('/') ? name : '';
      return { start, end, offset, path, module: basename(path) };
    });
}
