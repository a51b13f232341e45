import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('authors and posts', async ({ host }) => {
  const options = ['--no-defaults', '--datadir=/tmp/db', '--innodb-log-file-size=8M'];
  await host('db').run('mariadb-install-db', ...options);
  await host('db').start('mariadbd', ...options, '--socket=/tmp/db.sock', '--skip-grant-tables');
  const { stdout: password } = await host('blog').run('php', 'install.php');
  await host('blog').start('php', '-S', '0.0.0.0:80', '-t', '/usr/share/wordpress', {
    env: { PHP_CLI_SERVER_WORKERS: '3' },
  });

  const headers = { 'content-type': 'application/json', authorization: `Basic ${btoa(`admin:${password}`)}` };
  const send = async (status, method, path, body) => {
    const response = await fetch(`http://blog/index.php?rest_route=/wp/v2${path}`, {
      method,
      headers,
      body: JSON.stringify(body),
    });
    const text = await response.text();
    assert.equal(response.status, status, text);
    return JSON.parse(text);
  };
  const ann = await send(201, 'POST', '/users', {
    username: 'ann',
    email: 'ann@example.test',
    password: 'secret',
    roles: ['author'],
  });
  const post = await send(201, 'POST', '/posts', { title: 'Spring', status: 'publish', author: ann.id });
  await send(200, 'PUT', `/posts/${post.id}`, { content: 'Tulips' });
  assert.equal((await send(200, 'GET', '/users')).length, 2);
  assert.equal((await send(200, 'GET', '/posts')).length, 2);
});
