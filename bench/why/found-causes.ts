import type { FaultKind } from '../../src/core/faults/fault.ts';

/** The fault that triggers a bug. `none`: it needs no injected fault. */
export type FoundCause =
  | 'none'
  | {
      readonly kinds: readonly FaultKind[];
      readonly node?: string;
      /** The clock must jump backwards. */
      readonly isBack?: true;
    };

const CLOCK_BACK = { kinds: ['clock/step'], node: 'server', isBack: true } as const;

/**
 * Causes of the quick cases of `found/`. They are model-labelled from each case's description and test, before any output was seen.
 * Only `aedes` was corrected afterwards: its nemesis cuts the links before it resets them.
 */
export const FOUND_CAUSES: Readonly<Record<string, FoundCause>> = {
  aedes: { kinds: ['network/cut', 'network/reset'] },
  antietcd: { kinds: ['disk/lose-unsynced'] },
  'automerge-repo-power-loss': { kinds: ['disk/lose-unsynced'], node: 'server' },
  easydl: 'none',
  'express-http-proxy': { kinds: ['process/kill'], node: 'backend' },
  'express-rate-limit': CLOCK_BACK,
  'fastify-rate-limit': CLOCK_BACK,
  'http-proxy': { kinds: ['process/kill'], node: 'backend' },
  'http-proxy-abort': { kinds: ['process/kill'], node: 'client' },
  lowdb: { kinds: ['disk/lose-unsynced'], node: 'server' },
  'p-queue': CLOCK_BACK,
  'p-throttle': CLOCK_BACK,
  'tail-file': 'none',
};
