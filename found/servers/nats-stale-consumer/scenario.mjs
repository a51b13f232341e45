import assert from 'node:assert/strict';
import { host } from 'momus/test';
import { request } from '../nats/client.mjs';

function setLimit(limit) {
  const config = { durable_name: 'c', ack_policy: 'explicit', max_ack_pending: limit };
  return request('$JS.API.CONSUMER.DURABLE.CREATE.S.c', { stream_name: 'S', config });
}

/** Creates a consumer, and checks the response to a change of its limit. */
export async function updateConsumer({ restarts }) {
  const nats = host('nats');
  await nats.start('nats-server', '-c', '../nats/nats.conf');
  await request('$JS.API.STREAM.CREATE.S', { name: 'S', subjects: ['s'] });
  await setLimit(1);
  if (restarts) {
    await nats.kill();
    await nats.restart();
  }
  const { config } = await setLimit(2);
  assert.equal((await request('$JS.API.CONSUMER.INFO.S.c')).config.max_ack_pending, 2);
  assert.equal(config.max_ack_pending, 2, 'the response has the old configuration');
}
