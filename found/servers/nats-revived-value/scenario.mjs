import assert from 'node:assert/strict';
import { faults, host } from 'momus/test';
import { request } from '../nats/client.mjs';

/** Overwrites a key, purges it, and checks that it stays absent after kills. `history` is the limit per subject. */
export async function purgeThenKill({ history }) {
  await host('nats').start('nats-server', '-c', '../nats/nats.conf');
  await request('$JS.API.STREAM.CREATE.KEYS', {
    name: 'KEYS',
    subjects: ['keys.*'],
    storage: 'file',
    max_msgs_per_subject: history,
  });
  await request('keys.bob', 'reader');
  await request('keys.ann', 'administrator');
  await request('keys.ann', 'reader');
  await request('$JS.API.STREAM.PURGE.KEYS', { filter: 'keys.ann' });

  const read = () =>
    request('$JS.API.STREAM.MSG.GET.KEYS', { last_by_subj: 'keys.ann' }).then(
      ({ message }) => atob(message.data),
      (error) => error.message,
    );
  assert.equal(await read(), 'no message found');

  await faults({ for: '1 s', 'kill:interval=300ms,duration=100ms': ['nats'] });
  await host('nats').ready();
  const value = await read();
  assert.equal(value, 'no message found', `the purged key has the value "${value}"`);
}
