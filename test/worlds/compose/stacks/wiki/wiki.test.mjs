import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('a page that was saved is the page', async ({ compose, faults, sleep }) => {
  await compose('compose.yaml');
  const ask = (how) => fetch('http://proxy/start', { signal: AbortSignal.timeout(5000), ...how });
  // Revisions that were tried since the last one that is known to be saved.
  let possible = [];
  const write = async () => {
    for (let i = 1; i <= 20; i++) {
      const body = `revision ${i}`;
      const answer = await ask({ method: 'PUT', body }).catch(() => null);
      possible = answer?.status === 200 ? [body] : [...possible, body];
      await sleep('300 ms');
    }
  };
  await Promise.all([
    write(),
    faults({ for: '8 s', kill: ['wiki', 'cache'], disk: ['db'], partition: true }),
  ]);
  await sleep('6 s');
  const page = await (await ask()).text();
  assert.ok(possible.includes(page), `the page is ${page}, and not one of ${possible}`);
});
