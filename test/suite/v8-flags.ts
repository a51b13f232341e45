import { setFlagsFromString } from 'node:v8';

const FLAGS = [
  '--max-inlined-bytecode-size-cumulative=200',
  '--interrupt-budget=200000',
  '--no-turbo-loop-peeling',
  '--min-semi-space-size=16',
  // The workers already use all CPUs.
  '--no-parallel-scavenge',
];

/**
 * Makes JIT compilation and garbage collection cheaper in vitest's threads, since most tests end before optimized code pays off.
 * Child processes keep the flags that users have. Applies only to Node.js 20, since newer V8 versions have other compiler tiers.
 */
export function tuneV8ForShortTests(): void {
  if (process.versions.node.startsWith('20.')) setFlagsFromString(FLAGS.join(' '));
}
