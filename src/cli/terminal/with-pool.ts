import type { RunPool } from '../../run/pool/run-pool.ts';
import { interruptible } from './interrupt.ts';
import { withLiveView } from './live-view.ts';
import type { Terminal } from './terminal.ts';

/** Runs `body` with a one-line progress display, then closes the pool. Ctrl-C ends it early by calling `stop`. */
export function withPool<T>(
  pool: RunPool,
  progress: () => string,
  terminal: Terminal,
  body: () => Promise<T>,
  stop = () => pool.stop(),
): Promise<{ readonly result: T; readonly interrupted: boolean }> {
  return withLiveView({ lines: () => [progress()], line: progress }, terminal, (printAbove) =>
    interruptible(stop, { ...terminal, err: printAbove }, body),
  ).finally(() => pool.close());
}
