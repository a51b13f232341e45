import { setFlagsFromString } from 'node:v8';

/** The time for which a copy runs without V8's optimizing compiler, in ms. */
const DELAY = 2_000;

let timer: NodeJS.Timeout | undefined;

/**
 * Most copies exit before newly optimized code has paid for its compilation. Code that the snapshot has optimized stays in use. Newer
 * versions of V8 have other compiler tiers, and are left alone.
 */
export function delayOptimizer(): void {
  if (!process.versions.node.startsWith('20.')) return;
  setFlagsFromString('--no-opt');
  clearTimeout(timer);
  timer = setTimeout(() => setFlagsFromString('--opt'), DELAY);
}
