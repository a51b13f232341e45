import type { Process } from '../../../histories/op.ts';
import type { GeneratorContext, Thread } from './generator.ts';

/** Returns the thread that runs a process. Thread `t` runs the processes `t`, `t + concurrency`, `t + 2 * concurrency` ... */
export function threadOf(process: Process, concurrency: number): Thread {
  return process === 'nemesis' ? process : process % concurrency;
}

/**
 * Returns a function that restricts a context to the threads that `keep` accepts. It caches the filtered lists, since there
 * are thousands of contexts and most have the same lists as the previous one.
 */
export function restriction(
  keep: (thread: Thread) => boolean,
): (context: GeneratorContext) => GeneratorContext {
  let allThreads: readonly Thread[] | undefined;
  let allFree: readonly Thread[] | undefined;
  let threads: readonly Thread[] = [];
  let free: readonly Thread[] = [];
  return (context) => {
    if (context.threads !== allThreads) {
      allThreads = context.threads;
      threads = allThreads.filter(keep);
    }
    if (context.free !== allFree) {
      allFree = context.free;
      free = allFree.filter(keep);
    }
    const { time, random, nodes, concurrency } = context;
    return { time, random, nodes, concurrency, threads, free };
  };
}
