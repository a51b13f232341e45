import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { counted } from '../../core/text/counts.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import { CampaignPools } from '../../search/campaign/queue/campaign-pools.ts';
import { onlySystemsIn } from '../../search/campaign/queue/own-systems.ts';
import { serveQueue } from '../../search/campaign/queue/serve.ts';
import type { WorkerFlags } from '../flags/flags.ts';
import { poolForAny } from '../flags/threads.ts';
import { zombieReaper } from '../reap-workers.ts';
import { interruptible } from '../terminal/interrupt.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** How often an idle worker reaps the processes of its earlier campaigns, in ms. */
const REAP_INTERVAL = 2_000;

/** `momus worker`: runs batches of campaign runs from a queue until it is stopped. Returns the exit code. */
export async function worker(flags: WorkerFlags, terminal: Terminal): Promise<number> {
  const refuse = onlySystemsIn(flags.systems, flags.realTime);
  const pools = new CampaignPools(() => poolForAny(flags.threads));
  const reap = zombieReaper();
  const reaper = setInterval(() => pools.isEmpty && reap(), REAP_INTERVAL);
  try {
    const onRefusal = (reason: string) => terminal.err(terminal.paintErr.yellow(`this worker ${reason}`));
    const serving = await serveQueue(flags.queue, pools, { refuse, onRefusal });
    terminal.out(
      `worker on ${counted(pools.threads, 'core')} is waiting for campaigns; press Ctrl-C to stop`,
    );
    let stop = () => {};
    const stopped = new Promise<void>((resolve) => {
      stop = resolve;
    });
    const { result: failure } = await interruptible(
      async () => stop(),
      terminal,
      () => Promise.race([stopped, serving.failed]),
    );
    await serving.stop();
    if (failure instanceof InvariantError) throw failure;
    if (failure !== undefined)
      throw new UsageError(
        `${failure.problem}; its runs were returned to the queue. Fix the problem and restart the worker`,
      );
    terminal.out(`performed ${counted(serving.chunks, 'chunk')} of runs`);
    return EXIT.valid;
  } finally {
    clearInterval(reaper);
    await pools.close();
  }
}
