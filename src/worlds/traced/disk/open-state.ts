import { closeSync, openSync, readSync } from 'node:fs';
import type { Tracee } from '../trace/tracee.ts';

/** Where a thread is in a file that it has open, and with which flags. */
export interface OpenState {
  readonly position: number;
  readonly flags: number;
}

/** So many files of `/proc/TID/fdinfo` stay open. */
const MAX_KEPT = 16;

/**
 * Descriptors of the files that were opened last, by their paths: to open one takes several times as long as to read it, and that is done for each write to a file. The kernel looks the
 * descriptor up by its number at each read, so they stay right when the program closes it, or puts another file in its place.
 */
const kept = new Map<string, number>();

/** Room for the first two lines. */
const lines = Buffer.allocUnsafeSlow(64);

/** Asks the real kernel about a descriptor of a thread. Throws where there is none. */
export function openState({ tracee }: { readonly tracee: Pick<Tracee, 'tid'> }, fd: number): OpenState {
  const path = `/proc/${tracee.tid}/fdinfo/${fd}`;
  const known = kept.get(path);
  try {
    if (known !== undefined) return stateIn(known);
  } catch {
    // The descriptor is closed, or the thread has ended and another has its number.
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
