import assert from 'node:assert/strict';
import { test } from 'momus/test';

const send = async (method, path, token, body) => {
  const headers = { 'content-type': 'application/json', ...(token && { authorization: `JWT ${token}` }) };
  const response = await fetch(`http://cms:3000/api/users${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  const text = await response.text();
  assert.equal(response.status, 200, text);
  return JSON.parse(text);
};

test('login', async ({ host }) => {
  await host('db').start('mongod', '--bind_ip_all', '--dbpath', '/tmp');
  await host('cms').start('server.mjs', { env: { NODE_ENV: 'production' } });

  const { token, user } = await send('POST', '/login', undefined, {
    email: 'ann@example.test',
    password: 'secret',
  });
  await send('PATCH', `/${user.id}`, token, { name: 'Ann' });
  assert.equal((await send('GET', '/me', token)).user.name, 'Ann');
  await send('POST', '/logout', token, {});
  assert.equal((await send('GET', '/me', token)).user, null);
});
