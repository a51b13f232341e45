import { test } from 'momus/test';

const suites = {
  correct: { MODE: 'conflict' },
  failing: { MODE: 'racy', FAIL: 'yes' },
  impatient: { MODE: 'conflict', ABORT: 'yes' },
};
for (const [name, env] of Object.entries(suites))
  test(`${name} suite`, ({ host }) => host('ci').run('runner.mjs', { env }));

test('only failure', { interleave: 1 }, ({ host }) =>
  host('ci').run('runner.mjs', { env: { ...suites.correct, FAIL: 'yes' } }),
);

// The script replaces NODE_OPTIONS, and the runner starts a process for the file.
test('traced runner', ({ host }) =>
  host('ci').run('sh', '-c', 'NODE_OPTIONS=--no-warnings node --test runner.mjs', { env: suites.correct }));

test('python', { recoveryTime: '2 s' }, async ({ host }) => {
  await host('api').start('/usr/bin/python3', 'counter.py');
  await host('ci').run('python3', 'client.py');
});

test('embedded', async ({ host }) => {
  await host('api').start('counter.mjs', 'conflict');
  await host('ci').run('embedded.mjs');
});

test('no socket', ({ host }) => host('ci').run('node', '-e', '1'));

test('encrypted', async ({ host }) => {
  await host('api').start('counter.mjs', 'conflict');
  await fetch('http://api/count', { method: 'POST' });
  const hello = "require('node:net').connect(80, 'api').end('\\x16\\x03\\x01', 'latin1').resume()";
  await host('ci').run('node', '-e', hello);
});
