import { monitorEventLoopDelay } from 'node:perf_hooks';
import { test } from 'momus/test';

test('loop delays', async ({ record, sleep }) => {
  const delays = monitorEventLoopDelay({ resolution: 60_000 });
  delays.enable();
  await sleep('200 s');
  await record('samples', null, async () => delays.count);
});
