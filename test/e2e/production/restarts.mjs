import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { test } from 'momus/test';

for (const [name, hashers] of [
  ['simulated', []],
  ['traced', ['bcrypt', 'argon2', '@node-rs/argon2']],
])
  test(name, async ({ host, sleep }) => {
    const exported = new Set();
    await host('collector').run(() =>
      createServer((request, response) => {
        exported.add(request.url.split('?')[0]);
        request.resume().on('end', () => response.end());
      }).listen(80),
    );
    const api = host('api');
    const signUp = async (user) => {
      exported.clear();
      const hashes = await (await fetch(`http://api/users/${user}`, { method: 'POST' })).json();
      assert.equal(hashes.filter((hash) => /^\$(2b|argon2id)\$/.test(hash)).length, hashers.length);
      await sleep('7 s');
      const metrics = await (await fetch('http://api/metrics')).text();
      assert.match(metrics, /^nodejs_eventloop_lag_mean_seconds 0\.0/m);
      assert.match(api.output, new RegExp(`INFO .*signed up ${user}`));
      for (const path of ['/v1/traces', '/v1/metrics', '/api/1/envelope/'])
        assert.ok(exported.has(path), path);
    };
    await api.start('service.cjs', ...hashers);
    await signUp('ann');
    await api.restart();
    await signUp('bob');
  });
