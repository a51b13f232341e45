import type { FaultKind } from '../../src/core/faults/fault.ts';

/** The fault that triggers a bug. `none`: it needs no injected fault. */
export type FoundCause =
  | 'none'
  | {
      readonly kind: FaultKind;
      readonly node?: string;
      /** The clock must jump backwards. */
      readonly isBack?: true;
    };

const CLOCK_BACK = { kind: 'clock/step', node: 'server', isBack: true } as const;

/** Causes of the quick cases of `found/`. They are model-labelled from each case's description and test, before any output was seen. */
export const FOUND_CAUSES: Readonly<Record<string, FoundCause>> = {
  aedes: { kind: 'network/reset' },
  antietcd: { kind: 'disk/lose-unsynced' },
  'automerge-repo-power-loss': { kind: 'disk/lose-unsynced', node: 'server' },
  easydl: 'none',
  'express-http-proxy': { kind: 'process/kill', node: 'backend' },
  'express-rate-limit': CLOCK_BACK,
  'fastify-rate-limit': CLOCK_BACK,
  'http-proxy': { kind: 'process/kill', node: 'backend' },
  'http-proxy-abort': { kind: 'process/kill', node: 'client' },
  lowdb: { kind: 'disk/lose-unsynced', node: 'server' },
  'p-queue': CLOCK_BACK,
  'p-throttle': CLOCK_BACK,
  'tail-file': 'none',
};
