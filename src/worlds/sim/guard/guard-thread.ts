import { syncBuiltinESMExports } from 'node:module';
import { THREAD } from '../../../core/determinism/thread-state.ts';
import { guardClocks } from './clocks.ts';
import { refusing } from './refuse.ts';
import { replaceFunction } from './replace.ts';
import { seedCrypto } from './seeded-crypto.ts';
import { guardSurroundings } from './surroundings.ts';
import { guardTimers } from './timers.ts';

/**
 * Replaces the functions of this thread that read real clocks, random numbers, timers, files or the network. Simulated
 * programs get random numbers from the seed, and a `NondeterminismError` for the rest; for all other code nothing changes.
 * To be called before a program is imported, which may keep the functions that it finds then (`const now = Date.now`).
 */
export function guardThread(): void {
  if (THREAD.installed) return;
  THREAD.installed = true;
  // The standard streams are opened at first use, which must not meet the replaced functions.
  void process.stdout;
  void process.stderr;
  guardClocks();
  replaceFunction(Math, 'random', 'Math.random', refusing({ instead: 'context.random' }));
  seedCrypto();
  guardTimers();
  guardSurroundings();
  // `import { randomUUID } from 'node:crypto'` sees the replacement too.
  syncBuiltinESMExports();
}
