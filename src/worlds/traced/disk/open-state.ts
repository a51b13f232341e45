import { closeSync, openSync, readSync } from 'node:fs';
import type { Tracee } from '../trace/tracee.ts';

/** The position and flags of an open file. */
export interface OpenState {
  readonly position: number;
  readonly flags: number;
}

/** The maximum number of `/proc/TID/fdinfo` files that stay open. */
const MAX_OPEN_FDINFO = 16;

/**
 * Caches Momus's descriptors of recently used fdinfo files, by path. Every file write reads such a file, and opening it takes
 * several times as long as reading it. The kernel looks up the descriptor number at each read, so an entry stays correct when the
 * program closes or replaces that descriptor.
 */
const openFdinfo = new Map<string, number>();

/** A buffer for the first two lines of an fdinfo file. */
const lineBuffer = Buffer.allocUnsafeSlow(64);

/** Reads the state of a thread's descriptor from the real kernel. Throws if it is not open. */
export function openState({ tracee }: { readonly tracee: Pick<Tracee, 'tid'> }, fd: number): OpenState {
  const path = `/proc/${tracee.tid}/fdinfo/${fd}`;
  const cached = openFdinfo.get(path);
  try {
    if (cached !== undefined) return readFdinfo(cached);
  } catch {
    // The descriptor is closed, or the thread has exited and its ID was reused.
    evict(path);
  }
  const file = openSync(path, 'r');
  openFdinfo.set(path, file);
  if (openFdinfo.size > MAX_OPEN_FDINFO) evict(openFdinfo.keys().next().value!);
  return readFdinfo(file);
}

/** Closes the files that `openState` has kept open. */
export function forgetOpenStates(): void {
  for (const path of openFdinfo.keys()) evict(path);
}

function evict(path: string): void {
  closeSync(openFdinfo.get(path)!);
  openFdinfo.delete(path);
}

function readFdinfo(file: number): OpenState {
  const text = lineBuffer.toString('latin1', 0, readSync(file, lineBuffer, 0, lineBuffer.length, 0));
  const [, position, flags] = /^pos:\s*(\d+)\nflags:\s*(\d+)/.exec(text)!;
  return { position: Number(position), flags: Number.parseInt(flags!, 8) };
}
