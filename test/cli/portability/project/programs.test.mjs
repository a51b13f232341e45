import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { test } from 'momus/test';

const here = (name) => fileURLToPath(new URL(name, import.meta.url));

test('programs', async ({ host, record }) => {
  const commands = {
    native: ['./probe', `--config=${here('data/a.txt')}`],
    script: ['./script.sh'],
    python: ['/usr/bin/python3', here('script.py')],
    installed: ['helper'],
    simulated: ['./program.mjs'],
  };
  for (const [kind, command] of Object.entries(commands))
    await record(kind, null, async () => (await host('box').run(...command)).stdout);
  await record('test', null, async () => here('.').length);
  readFileSync(here('missing.txt'));
});
