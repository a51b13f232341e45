import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('nobody notices that a server dies', async ({ compose, host, sleep }) => {
  await compose('compose.yaml');
  const ask = async () => {
    const answer = await fetch('http://balancer/', { signal: AbortSignal.timeout(8000) });
    return `${answer.status} ${await answer.text()}`;
  };
  const expectBoth = async () =>
    assert.deepEqual(new Set([await ask(), await ask()]), new Set(['200 app', '200 app-2']));
  await sleep('2 s');
  await expectBoth();
  for (const name of ['app', 'app-2']) {
    await host(name).kill();
    for (let i = 0; i < 10; i++) {
      assert.match(await ask(), /^200 /);
      await sleep('100 ms');
    }
    await host(name).restart();
    await sleep('3 s');
    await expectBoth();
  }
});
