import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('every vote counts', async ({ compose, faults, sleep }) => {
  await compose('compose.yaml');
  let votes = 0;
  const vote = async () => {
    for (let i = 0; i < 100; i++) {
      const answer = await fetch('http://proxy/vote/cats', {
        method: 'POST',
        signal: AbortSignal.timeout(3000),
      }).catch(() => null);
      if (answer?.status === 202) votes++;
      await sleep('200 ms');
    }
  };
  await Promise.all([vote(), faults({ for: '20 s', kill: ['worker', 'db'], partition: ['queue', 'vote'] })]);
  await sleep('15 s');
  const counts = await (await fetch('http://proxy/')).json();
  assert.ok(counts.cats >= votes, `${votes} votes were taken, and ${counts.cats} counted`);
});
