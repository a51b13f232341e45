import assert from 'node:assert/strict';
import { host, sleep } from 'momus/test';
import { request } from '../nats/client.mjs';

const HOSTS = ['nats', 'nats2', 'nats3'];
const ROUTES = HOSTS.map((name) => `nats://${name}:6222`).join();
const CLUSTER = ['--cluster_name', 'c', '--cluster', 'nats://0.0.0.0:6222', '--routes', ROUTES];

/** Sends a message with a condition that does not hold to a replicated stream, and later a plain message. */
export async function publishAfterRejection(condition) {
  await Promise.all(
    HOSTS.map((name) => host(name).start('nats-server', '-js', '-sd', 'data', '-n', name, ...CLUSTER)),
  );
  await sleep('15 s');
  await request('$JS.API.STREAM.CREATE.S', { name: 'S', subjects: ['s'], num_replicas: 3 });
  await request('s', 'first');
  await assert.rejects(request('s', 'second', condition));
  await sleep('30 s');
  await assert.doesNotReject(request('s', 'third'), 'the stream accepts no more messages');
}
