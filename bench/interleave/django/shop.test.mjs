import assert from 'node:assert/strict';
import { test } from 'momus/test';

const env = { DJANGO_SETTINGS_MODULE: 'settings' };
const send = async (method, path, body) => {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`http://api:8000${path}`, { method, headers, body: JSON.stringify(body) });
  assert.ok(response.ok);
  return response.json();
};

test('catalogue', async ({ host }) => {
  await host('db').start('postgres');
  await host('api').run('/usr/bin/python3', '-m', 'django', 'migrate', '--run-syncdb', { env });
  await host('api').start(
    'gunicorn',
    '--threads=4',
    '--bind=0.0.0.0:8000',
    'django.core.wsgi:get_wsgi_application()',
    { env },
  );

  await send('POST', '/categories/', { name: 'books' });
  await send('POST', '/categories/', { name: 'games' });
  const { id } = await send('POST', '/products/', { name: 'chess', price: 10 });
  await send('PATCH', `/products/${id}/`, { name: 'go' });
  await send('PATCH', `/products/${id}/`, { price: 12 });
  assert.equal((await send('GET', '/categories/')).length, 2);
  assert.deepEqual(await send('GET', `/products/${id}/`), { id, name: 'go', price: 12 });
});
