import { test } from 'momus/test';

for (const mode of ['nested', 'overloaded'])
  test(mode, async ({ host }) => {
    await host('db').start('postgres');
    await host('api').start('pool.mjs', mode);
    await fetch('http://api/', { method: 'POST' });
  });
