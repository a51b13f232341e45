import assert from 'node:assert/strict';
import { createServer } from 'node:http';

export const same = assert.deepEqual;

/** The `accept` option of every test. The benchmark sets ACCEPT to check the paths that a finding suggests. */
export const accept = JSON.parse(process.env.ACCEPT ?? '{}');

// These settings only save CPU time.
const QUIET = ['shared_buffers=2MB', 'max_connections=20', 'autovacuum=off', 'bgwriter_delay=10s', 'wal_writer_delay=10s', 'max_logical_replication_workers=0', 'jit=off'];

/** Starts 'postgres' and 'redis' if they are named, and then the service. */
export async function start(host, servers, env) {
  if (servers.includes('postgres')) await host('db').start('postgres', ...QUIET.flatMap((setting) => ['-c', setting]));
  if (servers.includes('redis')) await host('cache').start('redis', '--hz', '1');
  await host('api').start('service.mjs', { env });
}

/** Sends 'METHOD /path' or 'METHOD host/path', checks the status, and returns the JSON body. */
export async function send(status, line, body, headers) {
  const [, method, host, path] = /^(\w+) (\w*)(.*)$/.exec(line);
  const response = await fetch(`http://${host || 'api'}:3000${path}`, {
    method,
    headers: { ...(body && { 'content-type': 'application/json' }), ...headers },
    body: body && JSON.stringify(body),
  });
  const text = await response.text();
  assert.equal(response.status, status, `${line}: ${response.status} ${text}`);
  return text && JSON.parse(text);
}

/** Starts a mock of an external service on port 80. With the status 201, every POST counts as an effect. */
export function mock(host, handle = () => ({ ok: true })) {
  return host.run(() => void createServer((request, response) => {
    let text = '';
    response.statusCode = request.method === 'POST' ? 201 : 200;
    request.on('data', (chunk) => (text += chunk)).on('error', () => {});
    request.on('end', async () => response.end(JSON.stringify(await handle(JSON.parse(text || '{}'), request))));
  }).listen(80));
}
