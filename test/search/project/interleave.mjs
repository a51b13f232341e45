import { readFileSync, writeFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'momus/test';

const ADDS = {
  racy: async () => writeFile('count', `${await readFile('count', 'utf8')}|`),
  atomic: () => writeFile('count', '|', { flag: 'a' }),
};

for (const [name, add] of Object.entries(ADDS))
  test(name, { interleave: 1 }, async ({ record }) => {
    writeFileSync('count', '');
    await record('add', 1, add);
    await record('read', null, () => readFileSync('count').length);
  });
