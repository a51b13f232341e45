import { closeSync, openSync, readSync } from 'node:fs';
import type { Tracee } from '../trace/tracee.ts';

/** The position and flags of an open file. */
export interface OpenState {
  readonly position: number;
  readonly flags: number;
}

/** The maximum number of `/proc/TID/fdinfo` files that stay open. */
const MAX_KEPT = 16;

/**
 * Descriptors of recently used fdinfo files, by path. Every file write reads one, and opening it takes several times as long as reading it. The
 * kernel looks up the descriptor number at each read, so an entry stays correct when the program closes or replaces that descriptor.
 */
const kept = new Map<string, number>();

/** A buffer for the first two lines of an fdinfo file. */
const lines = Buffer.allocUnsafeSlow(64);

/** Reads the state of a thread's descriptor from the real kernel. Throws if it is not open. */
export function openState({ tracee }: { readonly tracee: Pick<Tracee, 'tid'> }, fd: number): OpenState {
  const path = `/proc/${tracee.tid}/fdinfo/${fd}`;
  const known = kept.get(path);
  try {
    if (known !== undefined) return stateIn(known);
  } catch {
    // The descriptor is closed, or the thread has exited and its ID was reused.
    forget(path);
  }
  const file = openSync(path, 'r');
  kept.set(path, file);
  if (kept.size > MAX_KEPT) forget(kept.keys().next().value!);
  return stateIn(file);
}

/** Closes the files that `openState` has kept open. */
export function forgetOpenStates(): void {
  for (const path of kept.keys()) forget(path);
}

function forget(path: string): void {
  closeSync(kept.get(path)!);
  kept.delete(path);
}

function stateIn(file: number): OpenState {
  const text = lines.toString('latin1', 0, readSync(file, lines, 0, lines.length, 0));
  const [, position, flags] = /^pos:\s*(\d+)\nflags:\s*(\d+)/.exec(text)!;
  return { position: Number(position), flags: Number.parseInt(flags!, 8) };
}
