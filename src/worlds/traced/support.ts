import { readFileSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';
import { withoutLibrary } from '../../core/errors/without-library.ts';
import { regionsIn } from '../../core/runtime/regions.ts';
import { SHARED_PAGE_ADDRESS } from './trace/shared-page-layout.ts';

/** The probe is retried, because it can fail spuriously on a busy machine and its result is cached. */
const MAX_ATTEMPTS = 3;

/** The result of `probe`; null until it is known. */
let cachedReason: string | undefined | null = null;

/** Returns the reason why this machine cannot run Linux programs in virtual time, or undefined if it can. */
export async function whyNoVirtualTime(): Promise<string | undefined> {
  for (let i = 1; cachedReason === null; i++) {
    const result = await probe();
    if (result === undefined || i === MAX_ATTEMPTS) cachedReason = result;
  }
  return cachedReason;
}

/** Throws a `UsageError` with the reason if tracing is not supported. */
export async function requireTracingSupport(): Promise<void> {
  const unsupported = await whyNoVirtualTime();
  if (unsupported !== undefined) throw new UsageError(`the virtual world: ${unsupported}`);
}

async function probe(): Promise<string | undefined> {
  const obstacle = whyCannotTrace({ platform: process.platform, arch: process.arch, read });
  if (obstacle !== null) return obstacle;
  try {
    const { launch } = await import('./trace/launch.ts');
    const { kill } = await import('./trace/libc.ts');
    const tracee = launch({ path: '/bin/true', args: ['true'], env: {}, folder: '/' });
    kill(tracee.tid, 9);
    tracee.waitForEnd();
    return undefined;
  } catch (error) {
    const missingLibrary = withoutLibrary(error);
    if (missingLibrary !== null) return missingLibrary;
    const why = (error as Error).message;
    return read('/proc/sys/kernel/yama/ptrace_scope') === '3'
      ? 'this kernel forbids tracing other processes (kernel.yama.ptrace_scope is 3 until the next boot)'
      : `a program can't be traced here, as in containers without ptrace: ${why}`;
  }
}

/** The supported architectures, mapped from Node.js's names to the kernel's. */
const KERNEL_ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'x86_64', arm64: 'aarch64' };

/** The machine to check. `read` returns an empty string for a missing file. */
interface HostInfo {
  readonly platform: string;
  readonly arch: string;
  read(path: string): string;
}

/** Returns the reason why a machine cannot trace programs, or null if none is evident without trying. */
export function whyCannotTrace({ platform, arch, read }: HostInfo): string | null {
  if (platform !== 'linux' || KERNEL_ARCHITECTURES[arch] === undefined)
    return `programs are traced on Linux for x86-64 and arm64 only, and this is ${platform} on ${arch}`;
  // Emulators fake `uname`, but not this file.
  const kernel = read('/proc/sys/kernel/arch') || KERNEL_ARCHITECTURES[arch];
  if (kernel !== KERNEL_ARCHITECTURES[arch])
    return `this Node is for ${KERNEL_ARCHITECTURES[arch]}, and is emulated on ${kernel}, where nothing can be traced; use a Node or an image for ${kernel}, and unset DOCKER_DEFAULT_PLATFORM`;
  const stack = regionsIn(read('/proc/self/maps')).find(({ name }) => name === '[stack]');
  if (stack !== undefined && stack.end < SHARED_PAGE_ADDRESS)
    return "this kernel's virtual address space is too small: 47 bits are needed (CONFIG_ARM64_VA_BITS)";
  return null;
}

function read(path: string): string {
  try {
    return readFileSync(path, 'latin1').trim();
  } catch {
    return '';
  }
}
