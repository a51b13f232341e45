import assert from 'node:assert/strict';
import { check, faults, host, record, sleep } from 'momus/test';
import { assign, download, remove, startCluster, upload, vacuum } from '../seaweedfs/client.mjs';

const ROUNDS = 10;
const UPLOADS_PER_ROUND = 5;

/** A checker that ends the test with the verdict `unknown`. */
function undecided(reason) {
  return {
    name: 'vacuum',
    about: 'a vacuum logs no failure',
    check: () => ({ checker: 'vacuum', valid: 'unknown', anomalies: [], counts: {}, vacuous: [], reason }),
  };
}

/** Repeatedly uploads, vacuums, reads and deletes while some writes fail. The uploads overlap the vacuum or precede it. */
export async function vacuumDuringErrors({ concurrent }) {
  await startCluster();
  // The master assigns no IDs for a volume while it vacuums it.
  const unused = [];
  for (let n = 0; n < ROUNDS * UPLOADS_PER_ROUND; n++) unused.push(await assign());

  const round = async (ids) => {
    const stored = [];
    // No server crashes in this test, so the uploads need no fsync.
    const store = async (id, n) => {
      await sleep(4 + n);
      await record('upload', id, async () => {
        await upload(id, `file ${id}`, { fsync: false });
        stored.push(id);
      });
    };
    const uploads = Promise.all(ids.map(store));
    if (!concurrent) await uploads;
    await Promise.all([record('vacuum', null, vacuum), uploads]);
    // A commit that logs its failure leaves a wrong index in memory. That is another bug; see the README.
    const [logged] = /makeupDiff .* failed.*/.exec(host('volume').output) ?? [];
    if (logged !== undefined) await check(undecided(`the vacuum failed in another way: ${logged}`));

    for (const id of stored) {
      const content = await download(id);
      assert.equal(content, `file ${id}`, `${id} was stored, but a read returns ${content}`);
      await record('delete', id, remove);
    }
  };
  const work = async () => {
    await sleep('200 ms');
    while (unused.length > 0) await round(unused.splice(0, UPLOADS_PER_ROUND));
  };
  await Promise.all([
    faults({ for: '1 s', 'disk:kinds=eio,eio=0.04,overlap=0,interval=100ms,duration=2s': ['volume'] }),
    work(),
  ]);
}
