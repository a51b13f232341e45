import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { regionsIfAlive } from '../../../core/runtime/regions.ts';
import { loadPtrace, type Ptrace } from '../libc.ts';

/** An address range of a process, such as its vDSO. */
export interface Mapping {
  readonly address: number;
  readonly length: number;
}

/** The address space of one process, valid until it exits or calls `execve`. */
export class ProcessMemory {
  readonly pid: number;
  private readonly fd: number;
  private readonly ptrace: Ptrace | null;

  /** Throws if the process does not exist. Pass `ptrace` if the kernel forbids writes through /proc. */
  constructor(pid: number, ptrace: Ptrace | null) {
    this.pid = pid;
    this.fd = openSync(`/proc/${pid}/mem`, 'r+');
    this.ptrace = ptrace;
  }

  /** Returns null if the process has exited or executed another program. */
  read({ address, length }: Mapping): Uint8Array | null {
    const bytes = new Uint8Array(length);
    try {
      return readSync(this.fd, bytes, 0, length, address) === length ? bytes : null;
    } catch {
      return null;
    }
  }

  /** Writes even to read-only pages, as a debugger does. Returns false if the process has exited. */
  write(address: number, bytes: Uint8Array): boolean {
    try {
      return this.ptrace === null
        ? writeSync(this.fd, bytes, 0, bytes.length, address) === bytes.length
        : this.ptrace.write(this.pid, address, bytes);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ESRCH' || code === 'ENOENT') return false;
      throw error;
    }
  }

  close(): void {
    closeSync(this.fd);
  }
}

/** Locates the vDSO of a process. Returns null if it has none or has exited. */
export function findVdso(pid: number | 'self'): Mapping | null {
  const vdso = regionsIfAlive(pid).find(({ name }) => name === '[vdso]');
  return vdso === undefined ? null : { address: vdso.start, length: vdso.end - vdso.start };
}

/**
 * Detects how this kernel allows writes to a vDSO. Returns null if /proc/PID/mem works, and the ptrace bindings
 * otherwise (CONFIG_PROC_MEM_ALWAYS_FORCE off). The test writes to `unusedByte`, an address in this process.
 */
export async function detectWriteMethod(unusedByte: number): Promise<Ptrace | null> {
  const ownMemory = new ProcessMemory(process.pid, null);
  try {
    ownMemory.write(unusedByte, new Uint8Array(1));
    return null;
  } catch {
    return await loadPtrace();
  } finally {
    ownMemory.close();
  }
}
