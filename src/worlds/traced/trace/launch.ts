import { readlinkSync } from 'node:fs';
import { findVdso, ProcessMemory } from '../../local/clock/process-memory.ts';
import type { Breakpoints } from '../coverage/breakpoints.ts';
import { type Limits, RLIM_INFINITY } from '../kernel/resource-limits.ts';
import type { Credentials } from '../kernel/users/credentials.ts';
import type { FastPathScope, Instruction } from '../processors/processor.ts';
import { PROCESSOR } from '../processors/this-processor.ts';
import { AT_FDCWD, CALL } from './calls.ts';
import { type ClockPatch, clockPatch } from './clock-page.ts';
import { installFastPath, type MapCode } from './fast-path-code.ts';
import { callFilter, type OptionalStops } from './filter.ts';
import { codeMappingsOf, replaceInstructions, type SpinLoopPauses } from './instructions.ts';
import { ignoreStops, limitOf, readMemory, spawnWaiting, writeMemory } from './libc.ts';
import { SHARED_BYTES, SHARED_PAGE_ADDRESS } from './shared-page-layout.ts';
import { Tracee } from './tracee.ts';

export interface Command {
  /** The absolute path of the executable. `args` includes `argv[0]`. */
  readonly path: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The real working directory. */
  readonly folder: string;
  /** Whether stdin is a pipe. Otherwise it is /dev/null. */
  readonly reads?: boolean;
  /** The user on a multi-user machine, as for `docker run --user`: a name or UID, optionally followed by `:group`. Default: root. */
  readonly user?: string | undefined;
  readonly fastPath?: FastPathScope;
  /** Resource limits that override the defaults. */
  readonly limits?: Limits;
  /** Additional calls that must stop. */
  readonly stops?: Partial<Omit<OptionalStops, 'terminals'>>;
}

/**
 * Sources of nondeterminism other than system calls. Momus removes ("closes") them before a program starts. Tests leave one open to
 * show that runs then differ.
 */
export type NondeterminismSource = 'addresses' | 'clocks in memory' | 'processor' | 'stack';

export const ALL_CLOSED: ReadonlySet<NondeterminismSource> = new Set();

export const ADDR_NO_RANDOMIZE = 0x0040000;

/** A fixed umask(2), so that file modes do not depend on who runs Momus. */
const UMASK = 0o022;
export const ARCH_SET_CPUID = 0x1012;
const PR_SET_TSC = 26;
const PR_TSC_SIGSEGV = 2;
const PR_SET_NO_NEW_PRIVS = 38;
const FIRST_TO_CLOSE = 3;
const RLIMIT_CPU = 0;
const RLIMIT_STACK = 3;
const RLIMIT_CORE = 4;
const RLIMIT_NOFILE = 7;
/** Programs size their tables and memory by these limits, so they must be equal on every machine (getrlimit(2)). */
const LIMITS: Limits = new Map([
  [RLIMIT_STACK, { soft: 8n << 20n, hard: RLIM_INFINITY }],
  // Disable core dumps. The limit is 1 because with 0, some machines still pipe the dump to a handler (core(5)).
  [RLIMIT_CORE, { soft: 1n, hard: 1n }],
  [RLIMIT_NOFILE, { soft: 1024n, hard: 1n << 14n }],
]);
/** Without this flag, older kernels flush the branch predictor at each context switch. */
const SECCOMP_FILTER_FLAG_SPEC_ALLOW = 4;

/**
 * Starts a traced process, stopped at the entry of its command's `execve`. From then on it stops at each system call that other processes could
 * observe or whose result could differ between runs. Its real stdout and stderr are only placeholders.
 */
export function launch(command: Command, open = ALL_CLOSED): Tracee {
  ignoreStops();
  const shell = spawnWaiting();
  const tracee = new Tracee(shell.pid);
  try {
    tracee.seize();
    prepare(tracee, command, open);
  } finally {
    shell.free();
  }
  return tracee;
}

function prepare(
  tracee: Tracee,
  {
    path,
    args,
    env,
    folder,
    reads = false,
    fastPath = 'sockets',
    limits: overrides = new Map(),
    stops,
  }: Command,
  open: ReadonlySet<NondeterminismSource>,
): void {
  const pid = tracee.tid;
  const gadget = gadgetIn(pid);
  const call = (number: number, ...values: number[]): number => {
    const result = tracee.inject(gadget, number, ...values);
    if (result < 0) throw new Error(`system call ${number} failed in the new process: errno ${-result}`);
    return result;
  };
  const { program, length } = callFilter({
    terminals: fastPath === 'sockets',
    signalQueries: true,
    reads: false,
    ...stops,
  });
  const texts = [path, folder, '/dev/null', ...args, ...Object.entries(env).map((pair) => pair.join('='))];
  const bytes = texts.reduce((sum, text) => sum + Buffer.byteLength(text) + 1, 0);
  const scratch = call(CALL.mmap, 0, bytes + 8 * texts.length + program.length + 4096, 3, 0x22, -1, 0);
  let end = scratch;
  const put = (content: Uint8Array): number => {
    const at = end;
    if (!writeMemory(pid, at, content)) throw new Error('cannot write to the memory of the new process');
    end = Math.ceil((at + content.length) / 16) * 16;
    return at;
  };
  const words = (...values: readonly number[]): number => {
    const content = Buffer.alloc(8 * values.length);
    for (const [i, value] of values.entries()) content.writeBigUInt64LE(BigInt(value), 8 * i);
    return put(content);
  };
  const text = (content: string): number => put(Buffer.from(`${content}\0`));
  const list = (contents: readonly string[]): number => words(...contents.map(text), 0);

  if (!open.has('addresses')) call(CALL.personality, ADDR_NO_RANDOMIZE);
  call(CALL.umask, UMASK);
  const setLimit = (resource: number, soft: bigint, maxHard: bigint): void => {
    const { hard } = limitOf(pid, resource);
    limitOf(pid, resource, { soft: min(soft, hard), hard: min(maxHard, hard) });
  };
  for (const [resource, { soft, hard }] of new Map([...LIMITS, ...overrides])) setLimit(resource, soft, hard);
  // The process now gets SIGXCPU after each CPU second, which reveals a thread that makes no system calls.
  setLimit(RLIMIT_CPU, 1n, RLIM_INFINITY);
  call(CALL.chdir, text(folder));
  const devNull = call(CALL.openat, AT_FDCWD, text('/dev/null'), 2, 0);
  const ends = words(0);
  call(CALL.pipe2, ends);
  const pipe = Buffer.from(readMemory(pid, ends, 8));
  // Use pipes, because some programs print nothing if their output is /dev/null.
  for (const [from, to] of [
    [reads ? pipe.readInt32LE(0) : devNull, 0],
    [pipe.readInt32LE(4), 1],
    [pipe.readInt32LE(4), 2],
  ] as const)
    if (from !== to) call(CALL.dup3, from, to);
  call(CALL.close_range, FIRST_TO_CLOSE, 0xffffffff, 0);
  const file = text(path);
  const argv = list(args);
  const envp = list(Object.entries(env).map((pair) => pair.join('=')));
  const filter = words(length, put(program));
  call(CALL.prctl, PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  // Do this late, because it makes every ptrace stop slower, by a factor of two on some virtual machines.
  if (!open.has('processor')) {
    if (PROCESSOR.instructions.hasTscTrap) call(CALL.prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
    else tracee.inject(gadget, CALL.prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
  }
  call(CALL.seccomp, 1, SECCOMP_FILTER_FLAG_SPEC_ALLOW, filter);

  tracee.aim(gadget, CALL.execve, file, argv, envp);
  const stop = tracee.resume();
  if (stop !== 'call') throw new Error(`the new process did not start: ${stop}`);
}

function min(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

/** The address of a system call instruction in a process. Every vDSO contains one. */
export function gadgetIn(pid: number): number {
  const mapping = findVdso(pid);
  if (mapping === null) throw new Error('this kernel gives processes no vDSO');
  const { call, alignment } = PROCESSOR.instructions;
  const image = readMemory(pid, mapping.address, mapping.length);
  let at = image.indexOf(call);
  while (at > 0 && at % alignment !== 0) at = image.indexOf(call, at + 1);
  if (at < 0) throw new Error('the vDSO of this kernel makes no system call');
  return mapping.address + at;
}

/** The patches that `setUpProgram` has applied to a program. */
export interface AppliedPatches {
  /** The patched instructions, by address. */
  readonly instructions: Map<number, Instruction>;
  /** Whether the program uses the fast path (`fast-path-code.ts`). */
  readonly hasFastPath: boolean;
  readonly breakpoints: Breakpoints | null;
}

/** Cache of vDSO patches, by the duration of a clock read. All processes have the same vDSO. */
const patches = new Map<number, ClockPatch>();

/** The data that a machine provides for each new program. */
export interface ProgramSetup {
  /** The file behind the shared memory. */
  readonly page: string;
  /** The virtual time that each clock read takes once the free reads are used up, in ns. */
  readonly clockRead: number;
  /** The 16 bytes for AT_RANDOM. */
  readonly random: Uint8Array;
  /** Translates an executed path to the name that the program sees. Unless the path is padded with slashes, the name must be a suffix of it. */
  readonly seen: (path: string) => string;
  readonly credentials: Credentials;
  readonly fastPath: FastPathScope;
  /** Whether `cpuid` faults, so that the tracer can answer it. */
  readonly faultsCpuid: boolean;
  /** The value of AT_MINSIGSTKSZ, or null to keep that of the real CPU. */
  readonly signalFrameBytes: number | null;
  readonly open: ReadonlySet<NondeterminismSource>;
  readonly waits: SpinLoopPauses;
}

/** Sets up a new program before its first instruction: patches its clocks and code, seeds its randomness, and hides its real path. */
export function setUpProgram(
  tracee: Tracee,
  provision: ProgramSetup,
  breakpoints: Breakpoints | null,
): AppliedPatches {
  const { page, clockRead, random, seen, credentials, fastPath, open, waits } = provision;
  const pid = tracee.tid;
  const stack = tracee.readRegisters().get(PROCESSOR.registers.stack);
  const vector = auxiliaryVector(pid, stack);
  const AT_RANDOM = 25;
  const AT_SYSINFO_EHDR = 33;
  if (!open.has('stack')) writeMemory(pid, wordAt(pid, vector.get(AT_RANDOM)!), random);
  const vdso = vector.get(AT_SYSINFO_EHDR);
  if (vdso === undefined) throw new Error('this kernel gives processes no vDSO');
  const base = wordAt(pid, vdso);
  hideRealPath(pid, stack, vector, seen);
  writeAuxvIds(pid, vector, credentials);
  const AT_MINSIGSTKSZ = 51;
  const frameBytesAt = vector.get(AT_MINSIGSTKSZ);
  if (provision.signalFrameBytes !== null && frameBytesAt !== undefined)
    writeMemory(pid, frameBytesAt, new Uint8Array(Uint32Array.of(provision.signalFrameBytes).buffer));
  const patch =
    patches.get(clockRead) ??
    clockPatch(Uint8Array.from(readMemory(pid, base, findVdso(pid)!.length)), clockRead);
  patches.set(clockRead, patch);
  const memory = new ProcessMemory(pid, null);
  // The first write installs the routines, and the others are the jumps to them.
  const writes = open.has('clocks in memory') ? patch.writes.slice(0, 1) : patch.writes;
  for (const { at, bytes } of writes) memory.write(base + at, bytes);
  const code = codeMappingsOf(pid);
  for (const mapping of code) breakpoints?.onMapped(mapping, memory);
  const write = codeWriter(memory, breakpoints);
  const replaced = open.has('processor')
    ? []
    : code.map((mapping) => replaceInstructions(mapping, write, waits));
  const gadget = base + patch.gadget;
  if (!open.has('processor')) for (const call of PROCESSOR.firstCalls) tracee.inject(gadget, ...call);
  // Make `cpuid` trap again, because the kernel resets this at each execve(2).
  if (provision.faultsCpuid) tracee.inject(gadget, CALL.arch_prctl, ARCH_SET_CPUID, 0);
  const program = readlinkSync(`/proc/${pid}/exe`);
  const map: MapCode = (at, length, flags) => tracee.inject(gadget, CALL.mmap, at, length, 5, flags, -1, 0);
  const mainCode = code.find(({ path }) => path === program);
  const hasFastPath = mainCode !== undefined && installFastPath(mainCode, map, write, fastPath);
  memory.close();
  const path = stack - 4096;
  const before = Buffer.from(readMemory(pid, path, page.length + 1));
  writeMemory(pid, path, Buffer.from(`${page}\0`));
  const fd = tracee.inject(gadget, CALL.openat, AT_FDCWD, path, 2, 0);
  const SHARED_FIXED = 0x11;
  // The page must be executable if the fast path for files runs its stub there (`plain-calls.ts`).
  const access = fastPath === 'sockets' ? 3 : 7;
  const at = tracee.inject(gadget, CALL.mmap, SHARED_PAGE_ADDRESS, SHARED_BYTES, access, SHARED_FIXED, fd, 0);
  tracee.inject(gadget, CALL.close, fd);
  writeMemory(pid, path, before);
  if (at !== SHARED_PAGE_ADDRESS)
    throw new Error(`cannot map the clock page into the new process: ${fd}, ${at}`);
  return { instructions: new Map(replaced.flatMap((byAddress) => [...byAddress])), hasFastPath, breakpoints };
}

/** Returns the function that patches a program's code. */
export function codeWriter(
  memory: ProcessMemory,
  breakpoints: Breakpoints | null,
): (address: number, bytes: Uint8Array) => void {
  return (address, bytes) => {
    memory.write(address, bytes);
    breakpoints?.onPatched(address, bytes, memory);
  };
}

// Entries of the auxiliary vector (getauxval(3)).
const [AT_UID, AT_EUID, AT_GID, AT_EGID, AT_SECURE] = [11, 12, 13, 14, 23];

function writeAuxvIds(pid: number, vector: ReadonlyMap<number, number>, { user, group }: Credentials): void {
  const isSecure = user.real !== user.effective || group.real !== group.effective;
  for (const [kind, value] of [
    [AT_UID, user.real],
    [AT_EUID, user.effective],
    [AT_GID, group.real],
    [AT_EGID, group.effective],
    [AT_SECURE, Number(isSecure)],
  ] as const) {
    const word = Buffer.alloc(8);
    word.writeBigUInt64LE(BigInt(value));
    writeMemory(pid, vector.get(kind)!, word);
  }
}

/** Parses the auxiliary vector, which follows the environment (getauxval(3)). Returns the address of each value, by type. */
function auxiliaryVector(pid: number, stack: number): Map<number, number> {
  let at = stack + 8 * (wordAt(pid, stack) + 2);
  while (wordAt(pid, at) !== 0) at += 8;
  const vector = new Map<number, number>();
  for (at += 8; wordAt(pid, at) !== 0; at += 16) vector.set(wordAt(pid, at), at + 8);
  return vector;
}

function wordAt(pid: number, at: number): number {
  return Number(readMemory(pid, at, 8).readBigUInt64LE(0));
}

/**
 * Hides the real path of the executable, which the kernel passes in AT_EXECFN and as a script's argument. It advances the pointers to
 * the name at the end of the path.
 */
function hideRealPath(
  pid: number,
  stack: number,
  vector: ReadonlyMap<number, number>,
  seen: (path: string) => string,
): void {
  const AT_EXECFN = 31;
  const PATH_MAX = 4096;
  const textAt = (at: number) => readMemory(pid, at, PATH_MAX).toString().split('\0', 1)[0]!;
  const name = vector.get(AT_EXECFN)!;
  const path = textAt(wordAt(pid, name));
  const shown = Buffer.from(seen(path));
  const hidden = Buffer.byteLength(path) - shown.length;
  if (hidden <= 0) return;
  const args = Array.from({ length: wordAt(pid, stack) }, (_, i) => stack + 8 * (i + 1));
  for (const at of [name, ...args.filter((arg) => textAt(wordAt(pid, arg)) === path)]) {
    if (path.startsWith('//'))
      writeMemory(pid, wordAt(pid, at), Buffer.concat([Buffer.alloc(hidden, '/'), shown]));
    const word = Buffer.alloc(8);
    word.writeBigUInt64LE(BigInt(wordAt(pid, at) + hidden));
    writeMemory(pid, at, word);
  }
}
