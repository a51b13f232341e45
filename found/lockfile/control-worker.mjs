import { promisify } from 'node:util';
import { record, sleep } from 'momus/test';
import lockfile from './patched.mjs';

const lock = promisify(lockfile.lock);
const unlock = promisify(lockfile.unlock);

for (;;) {
  const locked = lock('jobs.lock', { stale: 5000, wait: 60_000, pollPeriod: 100 });
  // It may fail while others take over the lock of a dead process, too.
  if (
    await locked.then(
      () => false,
      () => true,
    )
  )
    continue;
  await record('acquire', null, () => {});
  await sleep('700 ms');
  await record('release', null, () => {});
  await unlock('jobs.lock');
  await sleep('50 ms');
}
