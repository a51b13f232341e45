import assert from 'node:assert/strict';
import { host, sleep } from 'momus/test';

const MEMBERS = ['a', 'b', 'c'];
const KEYS = 20;

/** Lets member c catch up from a snapshot, cuts its power, and reads from it. */
export async function installSnapshotThenLosePower({ syncsDisk }) {
  await Promise.all(MEMBERS.map((name) => host(name).start('etcd', ...flagsOf(name))));
  await sleep('3 s');
  const lagging = host('c');
  await lagging.kill();
  await sleep('3 s');
  for (let n = 0; n < KEYS; n++) await call('a', 'put', { key: btoa(`key-${n}`), value: btoa('x') });
  await lagging.restart();
  assert.equal(await countKeys('c'), KEYS, 'c did not catch up');

  await sleep('200 ms');
  if (syncsDisk) await lagging.run('sync');
  await lagging.losePower();
  await lagging.restart();
  const count = await countKeys('c');
  assert.ok(
    count === KEYS,
    `acknowledged keys are missing: a linearizable read on c finds ${count} of ${KEYS}`,
  );
}

function flagsOf(name) {
  const urlOf = (member, port) => `http://${host(member).address}:${port}`;
  return [
    `--name=${name}`,
    '--data-dir=data',
    '--log-level=error',
    `--listen-client-urls=${urlOf(name, 2379)}`,
    `--advertise-client-urls=${urlOf(name, 2379)}`,
    `--listen-peer-urls=${urlOf(name, 2380)}`,
    `--initial-advertise-peer-urls=${urlOf(name, 2380)}`,
    `--initial-cluster=${MEMBERS.map((member) => `${member}=${urlOf(member, 2380)}`)}`,
    // With the defaults, a member needs a snapshot only after it has missed thousands of writes.
    '--snapshot-count=10',
    '--experimental-snapshot-catchup-entries=5',
  ];
}

async function countKeys(member) {
  const range = { key: btoa('key-'), range_end: btoa('key.'), count_only: true };
  return Number((await call(member, 'range', range)).count ?? 0);
}

async function call(member, method, body) {
  const response = await fetch(`http://${member}:2379/v3/kv/${method}`, {
    method: 'POST',
    headers: { connection: 'close' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(20_000),
  });
  const result = await response.json();
  if (!response.ok) throw new Error(result.message);
  return result;
}
