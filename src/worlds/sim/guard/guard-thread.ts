import { syncBuiltinESMExports } from 'node:module';
import { THREAD } from '../../../core/determinism/thread-state.ts';
import { guardClocks } from './clocks.ts';
import { throwingWrapper } from './forbid.ts';
import { replaceFunction } from './replace.ts';
import { seedCrypto } from './seeded-crypto.ts';
import { guardSystemAccess } from './system-access.ts';
import { guardTimers } from './timers.ts';

/**
 * Patches this thread's functions for real clocks, randomness, timers, files and the network. In simulated programs, `node:crypto`
 * returns seeded numbers and the other functions throw a `NondeterminismError`. Other code is not affected. Call this before
 * importing a program, because the program may capture the functions at import time (`const now = Date.now`).
 */
export function guardThread(): void {
  if (THREAD.installed) return;
  THREAD.installed = true;
  // The standard streams are opened lazily, so open them before the functions that they need are patched.
  void process.stdout;
  void process.stderr;
  guardClocks();
  replaceFunction(Math, 'random', 'Math.random', throwingWrapper({ instead: 'context.random' }));
  seedCrypto();
  guardTimers();
  guardSystemAccess();
  // Propagate the patches to named imports, such as `import { randomUUID } from 'node:crypto'`.
  syncBuiltinESMExports();
}
