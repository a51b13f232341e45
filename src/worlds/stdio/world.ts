import { isCarriedOut } from '../../core/faults/worlds.ts';
import type { World } from '../../core/world/world.ts';
import { aborted, RealTimers } from '../servers/real-time.ts';
import { type StdioOptions, StdioRun } from './run.ts';

/** Processes on this machine that talk over stdin and stdout, in real time: this world is all the network that they have. */
export function stdioWorld(options: StdioOptions): World {
  const timers = new RealTimers();
  const after: World['after'] = (delay, wake) => timers.after(delay, wake);
  const run = new StdioRun(options, after);
  return {
    kind: 'stdio',
    nodes: options.nodes,
    can: (fault) => isCarriedOut('stdio', fault),
    now: () => run.now(),
    after,
    client: () => run.client(),
    primaries: () => [],
    inject: (fault) => run.inject(fault),
    healAll: () => run.healAll(),
    start: () => run.start(),
    async stop() {
      timers.close();
      return { counts: await run.stop() };
    },
    observe: (listener) => run.observe(listener),
    async run(body) {
      const whole = async () => {
        const result = await body();
        await run.post.refuseStorm();
        return result;
      };
      return Promise.race([whole(), run.failure, aborted(options.signal)]);
    },
  };
}
