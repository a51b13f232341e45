import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('every job is done', async ({ compose, faults, sleep }) => {
  const services = await compose('compose.yaml');
  assert.equal(Object.keys(services).filter((name) => name.startsWith('worker')).length, 3);
  const accepted = [];
  const ask = async () => {
    for (let i = 0; i < 25; i++) {
      const answer = await fetch(`http://web:8000/job-${i}`, {
        method: 'POST',
        signal: AbortSignal.timeout(5000),
      }).catch(() => null);
      if (answer?.status === 202) accepted.push(`job-${i}`);
      await sleep('200 ms');
    }
  };
  await Promise.all([ask(), faults({ for: '6 s', kill: ['worker', 'worker-2', 'queue'], partition: true })]);
  await sleep('8 s');
  const done = (await (await fetch('http://web:8000/')).text()).split('\n');
  assert.deepEqual(
    accepted.filter((job) => !done.includes(job)),
    [],
  );
  assert.ok(done.some((job) => job.startsWith('report-')));
});
