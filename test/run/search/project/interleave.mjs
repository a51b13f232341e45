import { test } from 'momus/test';

for (const mode of ['racy', 'conflict'])
  test(mode, { interleave: 1 }, async ({ host }) => {
    await host('api').start('counter.mjs', mode);
    await fetch('http://api/count', { method: 'POST' });
    await fetch('http://api/count');
  });
