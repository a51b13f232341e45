import fs from 'node:fs';
import { test } from 'momus/test';

test('disk', async ({ faults, host, record }) => {
  for (const name of ['a', 'b', 'c', 'd']) {
    const box = host(name);
    await box.run(async () => {
      const sync = (path) => fs.fsyncSync(fs.openSync(path, 'r'));
      for (const file of ['state', 'log', 'clean']) fs.writeFileSync(file, 'old content');
      for (const file of ['state', 'log', 'clean', '.']) sync(file);
      fs.writeFileSync('next', 'new');
      fs.renameSync('next', 'state');
      sync('clean');
      fs.truncateSync('log', 3);
      fs.appendFileSync('log', 'more');
    });
    await box.losePower();
    await record('read', name, () =>
      box.run(async () => ['state', 'log'].map((file) => fs.readFileSync(file, 'utf8'))),
    );
  }
  const overwrite = async () => {
    const results = [];
    for (let i = 0; i < 20; i++) {
      await new Promise((resolve) => setTimeout(resolve, 200));
      results.push(await fs.promises.writeFile('log', 'x', { flag: 'r+' }).catch(({ code }) => code));
    }
    return results;
  };
  await Promise.all([
    record('overwrite', null, () => host('a').run(overwrite)),
    faults({ for: '4 s', 'disk:kinds=enospc': ['a'] }),
  ]);
});
