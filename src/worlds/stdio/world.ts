import { checkFaultSupport } from '../../core/faults/worlds.ts';
import type { World } from '../../core/world/world.ts';
import { healAll, inject } from './faults/inject.ts';
import { type StdioOptions, StdioRun } from './run.ts';

/** The world of local processes that communicate only over stdin and stdout, in real time. */
export function stdioWorld(options: StdioOptions): World {
  const run = new StdioRun(options);
  const world = run.asWorld(
    {
      kind: 'stdio',
      can: (fault) => checkFaultSupport('stdio', fault),
      client: () => options.deployment.newClient(run.post.client()),
      inject: (fault) => inject(run, fault),
      healAll: () => healAll(run),
    },
    options.signal,
  );
  return {
    ...world,
    run: (body) =>
      world.run(async () => {
        const result = await body();
        await run.post.rejectStorm();
        return result;
      }),
  };
}
