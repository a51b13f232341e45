import type { UnsyncedFate } from './fault.ts';
import { drawLatency, type Latency } from './latency.ts';
import type { Dice } from './random.ts';
import type { DiskSabotage } from './sabotage/disk-sabotage.ts';

/** Errors and delays of a node's disk. */
export interface DiskPolicy {
  readonly sync: Latency;
  /** Probability that a write or sync fails with EIO. */
  readonly eio: number;
  /** If set, only the syncs of this share of the files fail, as when some sectors are bad. Only the disks of traced programs distinguish files. */
  readonly eioShare?: number | undefined;
  /** Calls that need space fail with ENOSPC (`DiskSpace`). */
  readonly full: boolean;
  /** Added to each sync, ns. */
  readonly slow: number;
  /** Only in mutation tests. No repair removes it. */
  readonly sabotage?: DiskSabotage;
}

/** A good SSD: 0.2 ms a sync and a short tail. */
export const HEALTHY_DISK: DiskPolicy = {
  sync: { base: 200_000, tail: 200_000 },
  eio: 0,
  full: false,
  slow: 0,
};

/** How long a sync takes, ns. */
export function syncDuration(policy: DiskPolicy, dice: Dice): number {
  return drawLatency(policy.sync, dice) + policy.slow;
}

/**
 * Draws how many of `count` unsynced changes survive a power loss: so many whole ones, in order, and whether the next is
 * torn, that is, survives in part.
 */
export function survivors(fate: UnsyncedFate, count: number, dice: Dice): { whole: number; torn: boolean } {
  if (fate === 'lost' || count === 0) return { whole: 0, torn: false };
  const whole = dice.int(count + 1);
  return { whole, torn: fate === 'torn' && whole < count };
}

/** The part of a torn write of text that reached the disk: any prefix, since records are shorter than the sectors of `tornBytes`. */
export function tornPart(data: string, dice: Dice): string {
  return data.slice(0, dice.int(data.length + 1));
}

/** The text with one bit of one character flipped (never the highest, so that ASCII stays ASCII). */
export function flipBit(text: string, at: number, dice: Dice): string {
  const flipped = String.fromCharCode(text.charCodeAt(at) ^ (1 << dice.int(7)));
  return text.slice(0, at) + flipped + text.slice(at + 1);
}

/**
 * How many of the first bytes of a torn write, `length` bytes from `at` on, reached the disk: up to a border between
 * sectors of 512 bytes or blocks of 4 KiB. A sector is written whole or not at all.
 */
export function tornBytes(at: number, length: number, dice: Dice): number {
  const sector = dice.int(2) === 0 ? 512 : 4096;
  const first = Math.ceil((at + 1) / sector) * sector;
  const borders = first >= at + length ? 0 : Math.ceil((at + length - first) / sector);
  const border = dice.int(borders + 1);
  return border === 0 ? 0 : first + (border - 1) * sector - at;
}

/** Marks an actor's disk under `Semantics.coarseDisk`, so that the built-in algorithms read their logs as they did then. */
export const COARSE_DISK: unique symbol = Symbol.for('momus.coarseDisk');
