import type { Executor } from '../../search/executor/chunk.ts';
import { localExecutor } from '../../search/executor/local-executor.ts';
import { interruptible } from '../terminal/interrupt.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { poolOf } from './threads.ts';

/** Runs `decide` with an executor of its own, until Ctrl-C. Returns whether it was interrupted. */
export async function replayFailures(
  decide: (executor: Executor, isStopped: () => boolean) => Promise<void>,
  terminal: Terminal,
): Promise<boolean> {
  const pool = poolOf('1');
  const local = localExecutor(pool);
  let isAnnounced = false;
  const executor: Executor = {
    ...local,
    perform(chunk) {
      if (!isAnnounced) terminal.err('replaying failures to find their evidence');
      isAnnounced = true;
      return local.perform(chunk);
    },
  };
  const { interrupted } = await interruptible(
    () => pool.stop(),
    terminal,
    () => decide(executor, () => pool.signal.aborted),
  ).finally(() => pool.close());
  return interrupted;
}
